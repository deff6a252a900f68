using Daybook.Servers.Histories;
using Daybook.Servers.Histories.Serializability;
using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Mutable lists, each of which points to another by its length. Commands and queries follow these pointers.</summary>
internal sealed class Trails(SimulatedCluster cluster)
{
    private const int Count = 7;

    /// <summary>A repeated query queues for the locks anew. While messages are lost, impatient clients would keep that queue longer than
    /// their patience for good.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    private readonly List<Operation<ListTransaction, ListTransaction>> _history = [];
    private long _now;

    public static void Register(DaybookBuilder book) => book.AddHandlers(typeof(Trails));

    /// <summary>It changes its states as Marten's users do, also before it rejects.</summary>
    public static Decision<Seen[]> Handle(Walk c, Trail? trail, IAggregates<Trail> trails)
    {
        var seen = Read(new Look(c.TrailId), trail, trails);
        trail?.Apply(new Marked(-1));
        return c.Value < 0
            ? Decision.Reject("negative")
            : Decision.Emit(new Marked(c.Value)).On<Trail>(seen[^1].Key).Emit(new Marked(c.Value + 1)).Return(seen);
    }

    public static Seen[] Read(Look query, Trail? trail, IAggregates<Trail> trails)
    {
        List<Seen> seen = [new(query.TrailId, [.. trail?.Values ?? []])];
        while (seen.Count < 3)
        {
            var next = (seen[^1].Key + 1 + (seen[^1].Values.Length % 3)) % Count;
            seen.Add(new(next, [.. trails.Find(next)?.Values ?? []]));
        }
        return [.. seen];
    }

    public static async Task RunAsync(SimulatedCluster cluster)
    {
        var run = new Trails(cluster);
        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => run.UseAsync())).ConfigureAwait(false);
        for (var key = 0; key < Count; key++)
            await run.LookAsync(key).ConfigureAwait(false);
        var result = StrictSerializabilityChecker.Check(new History<ListTransaction, ListTransaction>(run._history));
        if (!result.IsStrictlySerializable)
            throw new SimulationException($"history: {result}");
    }

    private async Task UseAsync()
    {
        for (var i = 0; i < 8; i++)
        {
            var key = cluster.Random.Next(3) == 0 ? cluster.Random.Next(Count) : 0;
            await (cluster.Random.Next(4) == 0 ? LookAsync(key) : WalkAsync(key)).ConfigureAwait(false);
            if (i % 2 == 1) // all clients wake together, so that batches form
                await Task.Delay(TimeSpan.FromMilliseconds(1000 - cluster.Time.GetUtcNow().Millisecond), cluster.Time)
                    .ConfigureAwait(false);
        }
    }

    private async Task WalkAsync(int key)
    {
        var began = ++_now;
        var value = cluster.Random.Next(8) == 0 ? -1 : 2 * began;
        var outcome = await cluster.SendAsync(new Walk(key, value), cluster.NewId()).ConfigureAwait(false);
        if (outcome is Outcome.Accepted { Result: Seen[] seen })
            Add(began, seen, ListOperation.Append($"{key}", value), ListOperation.Append($"{seen[^1].Key}", value + 1));
    }

    private async Task LookAsync(int key) =>
        Add(++_now, await cluster.InsistAsync(book => book.QueryAsync<Seen[]>(new Look(key)), s_patience).ConfigureAwait(false));

    private void Add(long began, Seen[] seen, params ListOperation[] appends) => _history.Add(new(
        _history.Count, new ProcessId(_history.Count), new(seen.Select(each => ListOperation.Read($"{each.Key}")).Concat(appends)),
        Completion.Ok, new(seen.Select(each => ListOperation.Read($"{each.Key}", each.Values)).Concat(appends)), new(began), new(++_now)));

    internal sealed record Walk(int TrailId, long Value);

    internal sealed record Look(int TrailId);

    internal sealed record Seen(int Key, long[] Values);

    [EventType("trails.marked")]
    internal sealed record Marked(long Value);

    internal sealed class Trail
    {
        public List<long> Values { get; private set; } = [];

        public void Apply(Marked e) => Values.Add(e.Value);
    }
}
