using Daybook.Projections;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

public sealed record WriteBoth(string First, string Second, long Value);

public static class TrafficHandlers
{
    public static Decision Handle(WriteBoth c, Register? first, Register? second) =>
        Decision.On(c.First).Emit(new Put(c.Value)).On(c.Second).Emit(new Put(c.Value));
}

[Projection("last_values")]
public sealed class LastValues : IDocumentProjection<Put>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Put ? [projected.Recorded.Stream.Value] : [];

    public Put? Apply(string key, Put? document, ProjectedEvent projected) => (Put)projected.Body;
}

/// <summary>Sends transactions across all partitions at a steady rate, retries none, and watches where the partitions are.</summary>
internal sealed class Traffic(SimulatedCluster cluster)
{
    public const int Partitions = 8;

    private static readonly TimeSpan s_slow = TimeSpan.FromSeconds(1);

    private readonly long _began = cluster.Time.GetTimestamp();
    private readonly List<Task> _sent = [];
    private readonly string[] _keys =
    [
        .. Enumerable.Range(0, 1000).Select(number => $"r{number}")
            .DistinctBy(key => cluster.Nodes[0].Node!.PartitionOf(StreamId.For("register", key))),
    ];

    public TimeSpan Now => cluster.Time.GetElapsedTime(_began);

    /// <summary>A node through which nothing is sent, unless no other one takes commands.</summary>
    public SimulatedNode? Avoided { get; set; }

    /// <summary>Makes one more command for each round; null for none.</summary>
    public Func<object>? Extra { get; set; }

    public List<string> Failures { get; } = [];

    /// <summary>The latest time at which a command was sent that failed, or a slow one was accepted.</summary>
    public TimeSpan LastTrouble { get; private set; }

    /// <summary>The node that owned each partition last.</summary>
    public SimulatedNode?[] Owners { get; } = new SimulatedNode?[Partitions];

    public int[] Moves { get; } = new int[Partitions];

    public TimeSpan LastMove { get; private set; }

    public static void Register(DaybookBuilder book) => book.AddHandlers(typeof(TrafficHandlers)).AddProjection<LastValues, Put>();

    /// <summary>Runs for a time, and waits for the outcomes.</summary>
    public async Task RunAsync(int seconds, int ticksPerRound = 10)
    {
        for (var (tick, end) = (0, Now + TimeSpan.FromSeconds(seconds)); Now < end || _sent.Count > 0; tick++)
        {
            if (Now < end && tick % ticksPerRound == 0)
                _sent.AddRange(Enumerable.Range(0, Partitions).Select(NewWrite).Concat(Extra is null ? [] : [Extra()]).Select(SendAsync));
            await Task.Delay(TimeSpan.FromMilliseconds(50), cluster.Time).ConfigureAwait(false);
            _sent.RemoveAll(command => command.IsCompletedSuccessfully);
            WatchOwners();
        }
    }

    /// <summary>Runs until the cluster is at rest, and forgets what happened until then.</summary>
    public async Task SettleAsync()
    {
        await RunAsync(seconds: 10 + cluster.Random.Next(3)).ConfigureAwait(false);
        Array.Clear(Moves);
        Failures.Clear();
    }

    public async Task AssertReadModelsAreCurrentAsync()
    {
        await Task.Delay(s_slow, cluster.Time).ConfigureAwait(false);
        var book = Entry();
        foreach (var key in _keys)
        {
            var page = await book.ReadModel<Put>().GetAsync($"register/{key}").ConfigureAwait(false);
            Assert.Equal((await book.ReadAsync<Register>(key).ConfigureAwait(false)).State!.Value, page?.Value);
        }
    }

    private Book Entry() => cluster.Nodes.Where(node => node.Book is not null)
        .OrderBy(node => (node.Network is null && !node.IsOwner, node == Avoided, cluster.Random.Next())).First().Book!;

    private object NewWrite(int number) => new WriteBoth(_keys[number], _keys[(number + 1) % Partitions], Now.Ticks);

    private async Task SendAsync(object command)
    {
        var start = Now;
        try
        {
            var outcome = await Entry().SendAsync(command, cluster.NewId()).AsTask().WaitAsync(20 * s_slow, cluster.Time)
                .ConfigureAwait(false);
            if (outcome is not Outcome.Accepted)
                Failed($"{outcome}");
            else if (Now - start > s_slow)
                LastTrouble = Now;
        }
        catch (Exception e) when (e is DaybookException or TimeoutException)
        {
            Failed(e.Message);
        }

        void Failed(string why)
        {
            Failures.Add($"{start}: {why}");
            LastTrouble = start > LastTrouble ? start : LastTrouble;
        }
    }

    private void WatchOwners()
    {
        for (var number = 0; number < Partitions; number++)
        {
            if (cluster.Nodes.Where(node => node.Owns(new PartitionId(number))).ToList() is [var owner] && owner != Owners[number])
                (Owners[number], Moves[number], LastMove) = (owner, Moves[number] + 1, Now);
        }
    }
}
