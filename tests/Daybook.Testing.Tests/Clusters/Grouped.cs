using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>The usual workload and checks, on lists and tills whose key prefixes form two groups.</summary>
internal static class Grouped
{
    public static async Task RunAsync(SimulatedCluster cluster)
    {
        var workload = new ClusterWorkload(cluster)
        {
            ListKeys = ["a:0", "a:1", "a:2", "b:3", "b:4"], TillKeys = ["a:0", "a:1", "b:2", "b:3"],
        };
        await ClusterCheck.RunAsync(cluster, workload, clients: 4, times: 10, TimeSpan.FromMilliseconds(200)).ConfigureAwait(false);

        await cluster.SendAsync(new Touch(["a:0", "a:1", "a:2"], [-1, -2, -3])).ConfigureAwait(false);
        var group = await cluster.InsistAsync(book => book.Streams.ReadAllAsync(filter: new() { Group = "a" }).ToListAsync())
            .ConfigureAwait(false);
        var last = group.Select(e => e.Recorded).TakeLast(3).ToList();
        Assert.Equal(["list/a:0", "list/a:1", "list/a:2"], last.Select(e => e.Stream.Value).Order(StringComparer.Ordinal));
        Assert.Single(last.DistinctBy(e => e.Position));
    }
}
