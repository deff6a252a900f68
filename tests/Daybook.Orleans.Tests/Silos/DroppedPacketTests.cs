using System.Diagnostics;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.Processes;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Silos.FirewalledCluster;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>A firewall drops the packets between one of three nodes and something that it needs. The output has the times.</summary>
[Soak, Collection(nameof(WholeMachine))]
public sealed class DroppedPacketTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const int WarmingFills = 50;

    /// <summary>The last fault ends a silo: Orleans evicts it.</summary>
    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("silos", "bookies input output,bookies input,PostgreSQL output,peers input output")]
    [InlineData("spread", "PostgreSQL input output,PostgreSQL input,peers output")]
    public async Task O9_node_has_its_share_only_while_it_can_serve(string kind, string faults)
    {
        await using var network = await SeparateNetwork.CreateAsync();
        await using var cluster = new FirewalledCluster(kind, network);
        await cluster.StartServersAsync();
        ServerProcess[] near = [cluster.Start(isFar: false), cluster.Start(isFar: false)];
        await UntilAsync("two nodes have started", async () => await OwnedAsync(near[0]) == 4 && await ServeAloneAsync(near));
        var far = await JoinBrokenAsync(cluster, faults.Split(',')[0], near);

        foreach (var fault in faults.Split(','))
        {
            await network.PassAllAsync();
            await UntilAsync("the node has its share", async () => await OwnedAsync(far) >= 2
                && await OrderAsync(far, "ready") == "" && await OrderAsync(far, "fill") == "");

            await cluster.DropAsync(fault);
            await Task.WhenAll(
                UntilAsync($"all partitions are served without {fault}", () => ServeAloneAsync(near)),
                UntilAsync("the node is not ready", async () => far.HasExited || await OrderAsync(far, "ready") != ""));
        }

        await UntilAsync("the node is evicted", () => Task.FromResult(far.HasExited));
        await UntilAsync("the others are ready", async () => await ServeAloneAsync(near) && await OrderAsync(near[0], "ready") == "");
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("standbys", "bookies input output")]
    [InlineData("standbys", "ZooKeeper input")]
    [InlineData("replicas", "PostgreSQL input output")]
    public async Task O9_owner_of_the_whole_book_hands_it_over(string kind, string fault)
    {
        await using var network = await SeparateNetwork.CreateAsync();
        await using var cluster = new FirewalledCluster(kind, network);
        await cluster.StartServersAsync();
        var far = cluster.Start(isFar: true);
        await UntilAsync("the owner has started", () => ServeAloneAsync(far));
        var near = cluster.Start(isFar: false);
        await UntilAsync("the other node has started", async () => await OwnedAsync(near) == 0 && await OrderAsync(near, "progress") == "");

        await cluster.DropAsync(fault);
        await far.WriteLineAsync("fill");

        await UntilAsync($"all partitions are served without {fault}", () => ServeAloneAsync(near));
        await far.KillAsync();
        await JoinBrokenAsync(cluster, fault, near);
    }

    /// <summary>One node sends commands and another queries, both without retries.</summary>
    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("silos", "cut off"), InlineData("silos", "killed"), InlineData("silos", "frozen"), InlineData("spread", "cut off")]
    [InlineData("replicas", "cut off"), InlineData("replicas", "killed"), InlineData("replicas", "frozen")]
    public async Task No_command_or_current_query_fails_while_a_node_is_replaced(string kind, string fault)
    {
        await using var network = await SeparateNetwork.CreateAsync();
        await using var cluster = new FirewalledCluster(kind, network);
        await cluster.StartServersAsync();
        var far = cluster.Start(isFar: true);
        await UntilAsync("the first node has started", async () => await OwnedAsync(far) == 8);
        ServerProcess[] near = [cluster.Start(isFar: false), cluster.Start(isFar: false)];
        await UntilAsync("the others have joined", async () => (await Task.WhenAll(near.Select(OwnedAsync))).All(
            owned => owned >= (kind == "replicas" ? 0 : 2)) && await OrderAsync(near[1], "ready") == "");
        using var over = new CancellationTokenSource();
        var fills = 0;
        var querying = QueryAsync();
        while (fills < WarmingFills)
            await FillAsync();

        var filling = FillAsync();
        await (fault switch { "killed" => far.KillAsync(), "frozen" => far.PauseAsync(), _ => cluster.DropAllAsync() });
        var failed = Stopwatch.GetTimestamp();
        await filling;
        await FillAsync();

        Output!.WriteLine($"{Stopwatch.GetElapsedTime(failed).TotalSeconds:F1} s until every partition had accepted a command");
        await over.CancelAsync();
        await querying;
        Assert.Equal($"{fills}", await OrderAsync(near[1], "query"));

        async Task FillAsync()
        {
            Assert.Equal("", await OrderAsync(near[0], "fill"));
            Interlocked.Increment(ref fills);
        }

        async Task QueryAsync()
        {
            while (!over.IsCancellationRequested)
            {
                var accepted = Volatile.Read(ref fills);
                var result = await OrderAsync(near[1], "query");
                Assert.True(int.TryParse(result, out var shown) && shown >= accepted, $"A query after {accepted} fills returned: {result}");
            }
        }
    }

    /// <summary>Commands are sent without retries, until well after the new node has noticed that it cannot serve.</summary>
    private static async Task<ServerProcess> JoinBrokenAsync(FirewalledCluster cluster, string fault, params ServerProcess[] near)
    {
        await cluster.DropAsync(fault);
        var (far, rounds) = (cluster.Start(isFar: true), 0);
        await UntilAsync("a broken node has joined, and no command has failed", async () =>
        {
            Assert.Equal("", await OrderAsync(near[0], "fill"));
            return await OwnedAsync(far) == 0 && await OrderAsync(far, "ready") != "" && ++rounds > 60;
        });
        Assert.True(await ServeAloneAsync(near));
        return far;
    }

    private static async Task<bool> ServeAloneAsync(params ServerProcess[] nodes) =>
        await OrderAsync(nodes[0], "fill") == "" && (await Task.WhenAll(nodes.Select(OwnedAsync))).Sum() == 8;

    /// <returns>Null before its book has started.</returns>
    private static async Task<int?> OwnedAsync(ServerProcess node) =>
        int.TryParse(await OrderAsync(node, "owned"), out var owned) ? owned : null;

    private static async Task UntilAsync(string what, Func<Task<bool>> holds)
    {
        var start = Stopwatch.GetTimestamp();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        await Wait.UntilAsync(async () => await pace.WaitForNextTickAsync() && await holds(), what, 3 * Wait.Limit);
        Output!.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {Stopwatch.GetElapsedTime(start).TotalSeconds:F1} s until {what}");
    }
}
