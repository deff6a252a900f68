using Daybook.BookKeeper;
using Daybook.Cluster.Tests.Books;
using Daybook.Cluster.Tests.Support;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;

namespace Daybook.Cluster.Tests.Faults;

/// <summary>Every two consecutive bookies share a rack.</summary>
[Soak]
public sealed class LostRackTests
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Book_on_three_racks_loses_one_under_load_and_after_the_repair_another()
    {
        await using var cluster = await BookieCluster.StartAsync(6);
        var load = new PassingLoad(seed: 7);
        var builder = () => new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).UseBookKeeper(Options(cluster, spans: true));
        await using (var book = await builder().OpenAsync())
        {
            await load.SendAsync(book, 50);
            await load.SendUntilAsync(book, LoseAsync(cluster, rack: 0));
            await Wait.UntilAsync(() => load.TrySendAsync(book, 50), "commands continue on two racks");
        }
        await using (var successor = await builder().OpenAsync())
            await load.ExpectOnceAsync(successor);
        foreach (var lost in cluster.Bookies.Take(2))
            await Tools.ExpectAsync(0, "ledgers", "replicate", lost.Id, "--book", cluster.Place, "--recover-open");
        var before = await Tools.ExpectAsync(0, "export", "--book", cluster.Place);

        await LoseAsync(cluster, rack: 1);

        Assert.Equal(before, await Tools.ExpectAsync(0, "export", "--book", cluster.Place));
        Assert.Contains("found no ensemble", await Tools.ExpectAsync(2, "bench", "--book", cluster.Place), StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Ack_quorum_in_one_rack_is_enough_only_without_the_option()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await using var spanning = await BookKeeperClient.ConnectAsync(Options(cluster, spans: true));
        await using var plain = await BookKeeperClient.ConnectAsync(Options(cluster, spans: false));
        await using var careful = await spanning.CreateAsync();
        await using var hasty = await plain.CreateAsync();

        await LoseAsync(cluster, rack: 1);

        await hasty.AppendAsync(new byte[10]);
        var failure = await Assert.ThrowsAsync<InDoubtException>(() => careful.AppendAsync(new byte[10]));
        Assert.Contains("2 racks", failure.Message, StringComparison.Ordinal);
    }

    private static BookKeeperOptions Options(BookieCluster cluster, bool spans)
    {
        var racks = cluster.Bookies.Index().ToDictionary(each => each.Item.Id, each => $"rack-{each.Index / 2}");
        return Clients.Options(cluster.ConnectString) with
        {
            Placement = new RackAwarePlacement(bookie => racks[bookie.Value]) { AcksSpanRacks = spans },
        };
    }

    private static Task LoseAsync(BookieCluster cluster, int rack) => Task.WhenAll(cluster.Bookies.Skip(2 * rack).Take(2).Select(
        async bookie =>
        {
            await bookie.KillAsync();
            await cluster.UnregisterAsync(bookie);
        }));
}
