using Daybook.BookKeeper;
using Daybook.Servers.BookKeeper;
using Daybook.ZooKeeper;

namespace Daybook.Cluster.Tests.Support;

/// <summary>Clients of a cluster that do not depend on the speed of the machine.</summary>
internal static class Clients
{
    /// <summary>Options whose timeouts expire only by a hang, or when the test moves the clock of the session.</summary>
    public static BookKeeperOptions Options(string zooKeeper, TimeProvider? sessionTime = null) =>
        new(new ZooKeeperOptions(zooKeeper)
        {
            SessionTimeout = Wait.Limit, ConnectTimeout = Wait.Limit, Time = sessionTime ?? TimeProvider.System,
        })
        {
            ConnectTimeout = Wait.Limit, AddTimeout = Wait.Limit, ReadTimeout = Wait.Limit, MetadataTimeout = Wait.Limit,
        };

    /// <summary>Removes the registration of a killed bookie, as the expiry of its session would.</summary>
    public static async Task UnregisterAsync(this BookieCluster cluster, BookieProcess bookie)
    {
        var options = Options(cluster.ConnectString);
        await using var client = await ZooKeeperClient.ConnectAsync(options.ZooKeeper);
        await client.DeleteAsync($"{options.LedgersRoot}/available/{bookie.Id}");
    }
}
