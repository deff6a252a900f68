using System.Text.Json;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Testing;
using Microsoft.Extensions.Logging;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Operating;

/// <summary>An operator works through the dashboard of one process, and the others agree.</summary>
[Integration]
public sealed class ClusterDashboardTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const int Notes = 24;
    private const string Secret = "secret-4111111111111111", Reaction = """{"name":"reaction:forwarding"}""";

    [SkippableFact(typeof(MissingToolException))]
    public Task Two_replicas_rebuild_rewind_move_and_lose_a_removed_value() => OperateAsync(Topology.SpreadReplicas);

    [SkippableFact(typeof(MissingToolException))]
    public Task Three_silos_rebuild_rewind_move_and_lose_a_removed_value() => OperateAsync(Topology.Silos);

    [SkippableFact(typeof(MissingToolException)), Soak]
    public Task Owner_and_standby_rebuild_rewind_and_lose_a_removed_value() => OperateAsync(Topology.OwnerAndStandby);

    private static async Task OperateAsync(Topology topology)
    {
        await using var server = await PostgresServer.StartAsync();
        await using var cluster = new DashboardCluster(server, topology);
        await cluster.StartAsync();
        foreach (var number in Enumerable.Range(0, Notes))
            await WriteAsync(cluster, $"n{number}", "plain");
        await cluster.Nodes[0].Book.WaitUntilSettledAsync(Wait.Limit);

        await RebuildAsync(cluster);
        await PauseProjectionAsync(cluster);
        await RewindAsync(cluster, whilePending: topology == Topology.OwnerAndStandby ? _ => Task.CompletedTask : MoveAsync);
        await RedactAsync(cluster);
    }

    private static async Task RebuildAsync(DashboardCluster cluster)
    {
        await cluster.Nodes[^1].ActAsync("rebuild", """{"projection":"note_counts"}""");

        foreach (var node in cluster.Nodes)
        {
            await Wait.UntilAsync(async () => (await node.GetAsync("api/overview")).GetProperty("projections").EnumerateArray()
                .Where(row => $"{row.GetProperty("name")}" == "note_counts" && row.GetProperty("isCurrent").GetBoolean())
                .Select(row => row.GetProperty("build").GetInt32()).ToList() is [2], "build 2 is active");
            Assert.Contains(": 1", $"{(await DocumentAsync(node)).GetProperty("document")}", StringComparison.Ordinal);
        }
    }

    private static async Task PauseProjectionAsync(DashboardCluster cluster)
    {
        await cluster.Nodes[^1].ActAsync("pause-consumer", """{"name":"note_counts"}""");

        foreach (var node in cluster.Nodes)
            Assert.True((await DocumentAsync(node)).GetProperty("isStale").GetBoolean());
        await cluster.Nodes[0].ActAsync("resume-consumer", """{"name":"note_counts"}""");
        await Wait.UntilAsync(async () => !(await DocumentAsync(cluster.Nodes[^1])).GetProperty("isStale").GetBoolean(), "it is current");
    }

    private static async Task RewindAsync(DashboardCluster cluster, Func<DashboardCluster, Task> whilePending)
    {
        await cluster.Nodes[0].ActAsync("pause-consumer", Reaction);
        cluster.Delivered.Clear();

        foreach (var node in cluster.Nodes)
        {
            const string Order = """{"reaction":"forwarding","since":"2000-01-01T00:00:00Z",""";
            Assert.Equal(Notes, (await node.ActAsync("rewind", Order + "\"dryRun\":true}")).GetProperty("events").GetInt32());
            await node.ActAsync("rewind", Order + $"\"events\":{Notes}}}");
        }
        await whilePending(cluster);

        foreach (var node in cluster.Nodes)
            Assert.Equal(Notes, Assert.Single((await node.GetAsync("api/rewinds")).EnumerateArray()).GetProperty("events").GetInt32());
        Assert.Empty(cluster.Delivered);
        await cluster.Nodes[^1].ActAsync("resume-consumer", Reaction);
        await cluster.Nodes[0].Book.WaitUntilSettledAsync(Wait.Limit);
        Assert.Equal(Notes, cluster.Delivered.Count);
    }

    /// <summary>The nodes share this process and so its name, which then stands for the owner of partition 0.</summary>
    private static async Task MoveAsync(DashboardCluster cluster)
    {
        var target = cluster.Nodes.Single(node => node.Owned.Contains(0));
        var source = cluster.Nodes.Last(node => node != target);
        var partition = source.Owned[0];
        var process = (await source.GetAsync("api/overview")).GetProperty("process").GetString();

        await source.ActAsync("move", JsonSerializer.Serialize(new { partition, process }));

        await Wait.UntilAsync(() => target.Owned.Contains(partition) && !source.Owned.Contains(partition), "the partition has moved");
    }

    /// <summary>The reaction fails in only one process, so each also logs a warning of its own.</summary>
    private static async Task RedactAsync(DashboardCluster cluster)
    {
        await WriteAsync(cluster, "private", Secret);
        await cluster.Nodes[0].Book.WaitUntilSettledAsync(Wait.Limit);
        foreach (var node in cluster.Nodes)
        {
            node.Logger.Log(LogLevel.Warning, default, Secret, null, (text, _) => text);
            Assert.Contains(Secret, await ShownAsync(node, "api/parts"), StringComparison.Ordinal);
            Assert.Contains(Secret, await ShownAsync(node, "api/dead-letters"), StringComparison.Ordinal);
        }

        await cluster.Nodes[^1].ActAsync("redact",
            """{"stream":"notepad/private","versions":[1],"fields":[{"path":"text"}],"reason":"Ticket 7"}""");
        await Wait.UntilAsync(async () => (await cluster.Nodes[^1].GetAsync("api/removals")).GetArrayLength() == 0, "it has ended");

        foreach (var node in cluster.Nodes)
        {
            foreach (var address in new[] { "api/parts", "api/dead-letters", "api/jobs", "api/overview" })
                Assert.DoesNotContain(Secret, await ShownAsync(node, address), StringComparison.Ordinal);
            Assert.Contains("Ticket 7", await ShownAsync(node, "api/events?stream=daybook.operators/actions"), StringComparison.Ordinal);
        }

        static async Task<string> ShownAsync(DashboardNode node, string address) => (await node.GetAsync(address)).GetRawText();
    }

    private static Task<JsonElement> DocumentAsync(DashboardNode node) =>
        node.GetAsync("api/document?projection=note_counts&key=notepad/n0");

    private static async Task WriteAsync(DashboardCluster cluster, string notepad, string text) => Assert.IsType<Outcome.Accepted>(
        await cluster.Nodes[0].Book.SendAsync(new WriteNote(notepad, text), CommandId.From("note", notepad)));
}
