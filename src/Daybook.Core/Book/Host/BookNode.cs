using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Jobs;

namespace Daybook;

/// <summary>
/// What a cluster does with the book in one of its processes: it chooses which partitions the process owns, and delivers the bytes that
/// others have sent through their <see cref="IPartitionNetwork"/>.
/// </summary>
internal sealed class BookNode(
    PartitionRouter router, PartitionServer server, MessageInbox inbox, MovedPartitions moved, CurrentModel models, Func<Guid> book)
{
    private readonly OwnClaims _claims = new(router);
    private volatile HashSet<object> _suspected = [];

    /// <summary>Is raised when <see cref="Suspected"/> has changed.</summary>
    public event Action? SuspectedChanged;

    /// <summary>The id of the book.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: the store is not open yet.</exception>
    public Guid Book => book();

    public SequenceClock Clock => router.Clock;

    public JobSupervisor Jobs => router.Jobs;

    /// <inheritdoc cref="IBookHost.Network"/>
    public required IPartitionNetwork? Network { get; init; }

    /// <summary>Decides which process may own partitions.</summary>
    public required IBookOwnership Ownership { private get; init; }

    /// <summary>Waits until the book's coordinator is open. Throws an error that waiting does not cure.</summary>
    public required Func<CancellationToken, Task<ICoordinator>> CoordinatorAsync { get; init; }

    public required Opening<StoredBook> Storage { private get; init; }

    public required CurrentLevel Level { get; init; }

    public required ServingWatch Serving { get; init; }

    /// <inheritdoc cref="BuildLeads.Of"/>
    public required Func<int[]?> Leads { get; init; }

    /// <summary>The book's stores; null until they are open.</summary>
    public StoredBook? Stores => Storage.Value;

    /// <summary>Null once the stores are open.</summary>
    public DaybookException? WhyNotOpen => Storage.Why;

    /// <summary>Why the store or the cluster has stopped the book in this process, with the remedy; null while neither has.</summary>
    public DaybookException? Stop => router.Stop ?? (Serving.Exclusion is { Code: ErrorCode.OtherBook } refusal ? refusal : null);

    /// <inheritdoc cref="ServingWatch.WhyNotReady"/>
    public string? WhyNotReady => Serving.WhyNotReady;

    public bool OwnsAny => router.Owners.Any();

    /// <summary>What this process tells the other members of a spread book. Without its location, a copy would pass for the
    /// original.</summary>
    public NodeStatus Status => Serving.WasProbed && (Serving.Location is not null || Stores?.Coordinator is not ILocatedCoordinator)
        ? NodeStatus.Of(this, models.Now)
        : new NodeStatus();

    /// <summary>What each member of a spread book has reported last, or null for one that has not. Empty in any other book.</summary>
    public IReadOnlyList<NodeStatus?> Members { get; set; } = [];

    /// <summary>Whether this process believes that it owns a book with one owner. Use it only for routing.</summary>
    public bool OwnsBook => Ownership is ElectedOwnership { IsAlive: true };

    /// <summary>The owners that respond neither to this process nor through the coordinator. They get no partitions.</summary>
    public IReadOnlySet<object> Suspected => _suspected;

    public int Partitions => router.Map.Count;

    /// <summary>What this process tells the others about its partitions.</summary>
    public Claims Claims => Ownership is not ElectedOwnership ? _claims.ByPartition : OwnsBook ? _claims.All : default;

    /// <inheritdoc cref="MovedPartitions.Now"/>
    public IReadOnlyDictionary<int, string> Moved => moved.Now;

    /// <inheritdoc cref="MovedPartitions.Damage"/>
    public DaybookException? MovedDamage => moved.Damage;

    /// <summary>The weight of an item at an address, for rendezvous hashing. It is the same in every process and release.</summary>
    public static ulong WeightOf(string address, ulong item) => HashMix.Mix(HashMix.Chain(HashMix.Text(address), item));

    /// <summary>Waits for the first attempt to open the book's store. Throws an error that waiting does not cure.</summary>
    public async Task TriedAsync(CancellationToken cancellationToken)
    {
        await Storage.TriedAsync(cancellationToken).ConfigureAwait(false);
        if (Storage.Why is { } why && !BookReadiness.MayPass(why))
            throw why;
    }

    /// <summary>Sets <see cref="Suspected"/>.</summary>
    public void Suspect(HashSet<object> peers)
    {
        if (peers.SetEquals(_suspected))
            return;
        _suspected = peers;
        SuspectedChanged?.Invoke();
    }

    public PlacementRule Placement => router.Map.Rule;

    public PartitionId PartitionOf(StreamId stream) => router.Map.Of(stream);

    /// <inheritdoc cref="PartitionRouter.Owns"/>
    public bool Owns(PartitionId partition) => router.Owns(partition);

    /// <inheritdoc cref="PartitionRouter.Start(PartitionId)"/>
    public void Start(PartitionId partition) => router.Start(partition);

    /// <inheritdoc cref="PartitionRouter.FollowAsync"/>
    public ValueTask<bool> FollowAsync(PartitionId partition, TimeSpan limit) => router.FollowAsync(partition, limit);

    /// <inheritdoc cref="PartitionRouter.PrepareToStopAsync"/>
    public ValueTask PrepareToStopAsync(PartitionId partition) => router.PrepareToStopAsync(partition);

    /// <inheritdoc cref="PartitionRouter.SettleAsync(PartitionId)"/>
    public Task SettleAsync(PartitionId partition) => router.SettleAsync(partition);

    /// <inheritdoc cref="PartitionRouter.StopAsync"/>
    public ValueTask StopAsync(PartitionId partition) => router.StopAsync(partition);

    /// <summary>Has this process own a book with one owner as soon as no other does.</summary>
    public void StartAll() => router.Start();

    /// <summary>Hands a book with one owner over: writes recovery points, stops all partitions, and releases the book's lease.</summary>
    public async Task StopAllAsync()
    {
        var partitions = router.Map.All.ToList();
        await Task.WhenAll(partitions.Select(partition => PrepareToStopAsync(partition).AsTask())).ConfigureAwait(false);
        await router.SettleAsync().ConfigureAwait(false);
        await Task.WhenAll(partitions.Select(partition => StopAsync(partition).AsTask())).ConfigureAwait(false);
        await Ownership.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Handles a request from another process. Never throws: an error is encoded in the response.</summary>
    public ValueTask<byte[]> AnswerAsync(byte[] request) => server.AnswerAsync(request);

    /// <summary>Delivers a message between partitions. Never throws.</summary>
    /// <returns>Why it could not be read, if so: it is damaged, belongs to another book, or came before the store was open.</returns>
    public DaybookException? Receive(ReadOnlySpan<byte> message) => inbox.Receive(message);

    /// <summary>Reads <see cref="Moved"/> again.</summary>
    public Task RefreshMovedAsync(CancellationToken cancellationToken) => moved.RefreshAsync(cancellationToken).AsTask();

    /// <inheritdoc cref="MovedPartitions.MoveAsync"/>
    public ValueTask RecordMoveAsync(PartitionId partition, string to, IEnumerable<string> present) =>
        moved.MoveAsync(partition, to, present);

    /// <summary>Computes the fingerprints of states now, so that the first transaction across processes does not.</summary>
    public void WarmUp()
    {
        foreach (var aggregate in models.Now.Aggregates)
            _ = aggregate.Fingerprint;
    }
}
