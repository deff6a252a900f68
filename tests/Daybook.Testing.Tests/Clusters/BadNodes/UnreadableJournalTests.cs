using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>A silo passes its probe, which uses a new ledger, but cannot read the book's entries.</summary>
public sealed class UnreadableJournalTests
{
    private readonly EquippedCluster _silos = new() { Configure = book => book.Configure(options => options.CachedStates = 64) };

    public static TheoryData<ErrorCode> Errors =>
        [.. new[] { ErrorCode.Unavailable, ErrorCode.InvalidArgument, ErrorCode.StoreFailed }.Take(Tier.Size(1, soak: 3))];

    [Theory, MemberData(nameof(Errors))]
    public void Failing_takeovers_move_the_partitions(ErrorCode error) => _silos.Run(0, (_, traffic) => FailTakeoversAsync(traffic, error));

    [Fact, Soak]
    public void Repaired_general_failure_does_not_excuse_a_later_one_of_one_silo() => _silos.Run(0, async (cluster, traffic) =>
    {
        cluster.CrashAll();
        foreach (var node in cluster.Nodes)
            node[LinkTarget.Ledgers].ReadError = ErrorCode.StoreFailed;
        await traffic.RunAsync(seconds: 150, ticksPerRound: 600).ConfigureAwait(false);
        Assert.All(cluster.Nodes, node => Assert.Contains("takeovers too", node.Node!.Serving.Finding, StringComparison.Ordinal));

        foreach (var node in cluster.Nodes)
            node.Heal();
        await traffic.RunAsync(seconds: 90, ticksPerRound: 200).ConfigureAwait(false);

        await FailTakeoversAsync(traffic, ErrorCode.StoreFailed).ConfigureAwait(false);
    });

    [Theory, MemberData(nameof(Errors)), Soak]
    public void Failing_loads_move_the_partitions(ErrorCode error) => _silos.Run(0, async (cluster, traffic) =>
    {
        var keys = await WriteUncachedAsync(cluster, traffic).ConfigureAwait(false);
        traffic.Extra = () => new Enroll(keys.Dequeue(), "another name");

        await AssertReplacedAsync(traffic, Break(traffic, error), "loads of aggregates").ConfigureAwait(false);
    });

    [Theory, MemberData(nameof(Errors))]
    public void Failing_reads_of_streams_move_the_partitions(ErrorCode error) => _silos.Run(0, async (cluster, traffic) =>
    {
        var stream = StreamId.For("pupil", (await WriteUncachedAsync(cluster, traffic).ConfigureAwait(false)).Peek());
        var bad = Break(traffic, error);

        var events = cluster.Nodes.First(node => node != bad).Book!.Streams.ReadAsync(stream);

        Assert.Equal(1, await events.CountAsync().ConfigureAwait(false));
        Assert.Contains("reads of journals", bad.Node!.WhyNotReady, StringComparison.Ordinal);
    });

    private static SimulatedNode Break(Traffic traffic, ErrorCode error)
    {
        var bad = traffic.Avoided = traffic.Owners[0]!;
        bad[LinkTarget.Ledgers].ReadError = error;
        return bad;
    }

    private static Task FailTakeoversAsync(Traffic traffic, ErrorCode error)
    {
        var bad = Break(traffic, error);
        bad.Crash();
        bad.Start();
        return AssertReplacedAsync(traffic, bad, "takeovers");
    }

    private static async Task AssertReplacedAsync(Traffic traffic, SimulatedNode bad, string work)
    {
        var broken = traffic.Now;
        await traffic.RunAsync(seconds: 40, ticksPerRound: 40).ConfigureAwait(false);

        Assert.InRange((traffic.LastTrouble - broken).TotalSeconds, 0, 30);
        Assert.Contains(work, bad.Node!.WhyNotReady, StringComparison.Ordinal);
        await traffic.AssertReadModelsAreCurrentAsync().ConfigureAwait(false);
    }

    /// <summary>Creates more aggregates on partition 0 than it caches.</summary>
    private static async Task<Queue<string>> WriteUncachedAsync(SimulatedCluster cluster, Traffic traffic)
    {
        var keys = new Queue<string>(Enumerable.Range(0, 2000).Select(number => $"c{number}")
            .Where(key => cluster.Nodes[0].Node!.PartitionOf(StreamId.For("pupil", key)).Value == 0));
        foreach (var key in keys)
            await cluster.SendAsync(new Enroll(key, "a name")).ConfigureAwait(false);
        await traffic.RunAsync(seconds: 70, ticksPerRound: 400).ConfigureAwait(false);
        return keys;
    }
}
