using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>
/// Three simulated nodes with five partitions. Each attempt of a command enrolls another buyer, as a route that generates keys would. At
/// the end, every id must have enrolled exactly one.
/// </summary>
internal sealed class HomeCluster
{
    public const int Partitions = 5;

    private const int Window = 1_000;

    private readonly PartitionMap _map = new(Partitions);
    private readonly Dictionary<CommandId, List<int>> _buyers = [];
    private Func<Task>? _afterClaim;
    private int _lastBuyer;

    public static TimeSpan Retention { get; } = TimeSpan.FromMinutes(10);

    /// <summary>After this time a claim is forgotten, and a period no longer needs the survey.</summary>
    public static TimeSpan FullAge { get; } = Retention + IdClearance.Lifetime;

    public HomeOmission Omission { get; init; }

    public CommandIdScope Scope { get; init; } = CommandIdScope.Book;

    /// <summary>Whether the next process of a node claims ids. One of 0.6.0 without the edition does not.</summary>
    public Func<int, bool> IsClaiming { get; set; } = static _ => true;

    /// <summary>Whether a read of the period returns what the previous read should have.</summary>
    public bool HasStaleReads { get; set; }

    /// <summary>Long enough for a held attempt.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromHours(1);

    public ClusterSettings Settings { get; init; } = new() { FaultEvery = Timeout.InfiniteTimeSpan, LosesMessages = false };

    public SimulatedCluster Cluster { get; private set; } = null!;

    public IReadOnlyList<SimulatedNode> Nodes => Cluster.Nodes;

    public int Claims { get; private set; }

    /// <summary>The partitions that were asked because a home named them.</summary>
    public List<int> AskedClaimants { get; } = [];

    public void Run(int seed, Func<HomeCluster, Task> script)
    {
        var settings = Settings with
        {
            IsSpread = true, IsOrdered = false, KeepsOptions = true, Partitions = Partitions, Limit = TimeSpan.FromMinutes(45),
            BookOfNode = (node, _) => NewBook(IsClaiming(node.Address.Node)),
            WatchRecords = records => new WatchedPeriod(records, this),
            SkipsFlush = entry => Omission == HomeOmission.Durability && HasClaims(entry),
        };
        SimulatedCluster.Run(seed, new DaybookBuilder(), RunAsync, settings);

        async Task RunAsync(SimulatedCluster cluster)
        {
            Cluster = cluster;
            await script(this);
            await CheckAsync();
        }
    }

    public Task DelayAsync(TimeSpan delay) => Task.Delay(delay, Cluster.Time);

    public async Task UntilAsync(Func<bool> condition)
    {
        while (!condition())
            await DelayAsync(TimeSpan.FromMilliseconds(10));
    }

    /// <summary>Gives partitions 0 and 3 to node 0, 1 and 4 to node 1, and 2 to node 2. No other node waits for them.</summary>
    public async Task PlaceAsync()
    {
        foreach (var partition in _map.All)
        {
            var owner = OwnerOf(partition.Value);
            foreach (var other in Nodes.Where(node => node != owner).OrderBy(node => node.Owns(partition)))
                await other.Node!.StopAsync(partition);
            owner.Node!.Start(partition);
            await UntilAsync(() => owner.Owns(partition));
        }
    }

    /// <summary>Replaces the process of a node, as a deploy does.</summary>
    public async Task RestartAsync(int node, bool isClaiming)
    {
        var others = IsClaiming;
        IsClaiming = number => number == node ? isClaiming : others(number);
        await Nodes[node].StopAsync();
        Nodes[node].Start();
        await PlaceAsync();
    }

    public CommandId NewId(int home)
    {
        while (true)
        {
            var id = Cluster.NewId();
            if (IdHome.PartitionOf(IdHome.KeyOf(id), _map).Value == home)
                return id;
        }
    }

    /// <summary>Sends an attempt for a new buyer in a partition, until its outcome is known.</summary>
    /// <param name="id">The id of the command.</param>
    /// <param name="partition">The partition of the buyer.</param>
    /// <param name="cause">The time of the event that a reaction sends it for; null if a route sends it.</param>
    public Task<Outcome> SendAsync(CommandId id, int partition, DateTimeOffset? cause = null)
    {
        var buyer = NewBuyer(id, partition);
        return Cluster.SettleAsync(book => new(EnrollAsync(book, id, buyer, cause))).AsTask();
    }

    /// <summary>Sends it once, in a given node or that of the partition.</summary>
    public Task<Outcome> Start(CommandId id, int partition, SimulatedNode? node = null, DateTimeOffset? cause = null) =>
        EnrollAsync((node ?? OwnerOf(partition)).Book!, id, NewBuyer(id, partition), cause);

    /// <summary>Starts an attempt, and holds it when it has the response to its claim.</summary>
    /// <param name="id">The id of the command.</param>
    /// <param name="partition">The partition of the buyer.</param>
    /// <param name="claimed">Runs at that moment.</param>
    /// <returns>Lets it continue, and waits for its outcome.</returns>
    public async Task<Func<Task<Outcome>>> HoldAsync(CommandId id, int partition, Action? claimed = null)
    {
        var released = new TaskCompletionSource();
        _afterClaim = () =>
        {
            claimed?.Invoke();
            return released.Task;
        };
        var attempt = Start(id, partition);
        await UntilAsync(() => _afterClaim is null);
        return () =>
        {
            released.SetResult();
            return attempt;
        };
    }

    public Task ClaimedAsync()
    {
        Claims++;
        return Interlocked.Exchange(ref _afterClaim, null)?.Invoke() ?? Task.CompletedTask;
    }

    /// <summary>Pushes all ids out of a partition's window. Those that are past the retention are then forgotten.</summary>
    public async Task FillWindowAsync(int partition)
    {
        var id = NewId(home: partition);
        await SendAsync(id, partition);
        var fund = new Trade.Fund(_buyers[id][0], 1);
        var book = OwnerOf(partition).Book!;
        await Task.WhenAll(Enumerable.Range(0, Window + 50).Select(_ => book.SendAsync(fund, Cluster.NewId()).AsTask()));
        await DelayAsync(TimeSpan.FromSeconds(1));
    }

    /// <summary>Whether a checked command waits for a partition that has neither its aggregate nor its home.</summary>
    public async Task<bool> SurveysAsync(DateTimeOffset? cause = null)
    {
        var unrelated = new PartitionId(4);
        await OwnerOf(unrelated.Value).Node!.StopAsync(unrelated);
        var attempt = Start(NewId(home: 2), partition: 0, cause: cause);
        await DelayAsync(TimeSpan.FromSeconds(1));
        var hasWaited = !attempt.IsCompleted;
        await PlaceAsync();
        Assert.IsType<Outcome.Accepted>(await attempt);
        return hasWaited;
    }

    private static bool HasClaims(ReadOnlyMemory<byte> entry) =>
        entry.Length > EntryFrame.HeaderBytes && EntryFormat.Of(entry.Span).Features.HasFlag(Core.Common.EntryFeatures.Claims);

    private static async Task<Outcome> EnrollAsync(Book book, CommandId id, int buyer, DateTimeOffset? cause)
    {
        using var caused = cause is { } time ? CommandCause.Enter(new EventMetadata { CommandId = default, Time = time }) : null;
        return await book.SendAsync(new Trade.EnrollBuyer(buyer), id, new() { IsRebuilt = true, Receipt = new(1, $"/buyers/{buyer}") });
    }

    private SimulatedNode OwnerOf(int partition) => Nodes[partition % Nodes.Count];

    private DaybookBuilder NewBook(bool isClaiming)
    {
        var book = new DaybookBuilder().AddHandlers(typeof(Trade)).Configure(options =>
        {
            options.Partitions = Partitions;
            options.CommandRetention = Retention;
            options.CommandWindow = Window;
            options.RequestTimeout = RequestTimeout;
            options.CommandIdScope = Scope;
        });
        book.Setup.Adjust(seams => seams with
        {
            ClaimsIds = isClaiming,
            IdPeers = peers => new WatchedPeers(peers, this),
            Limits = limits => Omission == HomeOmission.Margin ? limits with { CommandRetention = Retention } : limits,
        });
        return book;
    }

    private int NewBuyer(CommandId id, int partition)
    {
        do
        {
            _lastBuyer++;
        }
        while (_map.Of(StreamId.For("buyer", $"{_lastBuyer}")).Value != partition);
        _buyers.TryAdd(id, []);
        _buyers[id].Add(_lastBuyer);
        return _lastBuyer;
    }

    /// <summary>Restarts all nodes first, so that no fenced owner answers.</summary>
    private async Task CheckAsync()
    {
        await Cluster.RestAsync();
        Cluster.CrashAll();
        foreach (var (id, buyers) in _buyers)
        {
            var effects = 0;
            foreach (var buyer in buyers)
                effects += (await Cluster.ReadAsync<Trade.Buyer>(buyer)).State is null ? 0 : 1;
            Assert.True(effects == 1, $"The id {id} has {effects} effects.");
        }
    }
}
