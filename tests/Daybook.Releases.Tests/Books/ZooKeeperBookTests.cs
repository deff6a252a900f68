using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Releases.Features;
using Daybook.Releases.Tests.Support;
using Daybook.Servers.Debian;
using Daybook.Servers.ZooKeeper;
using Daybook.Tiering;
using Daybook.ZooKeeper;
using Daybook.ZooKeeper.Recipes;

namespace Daybook.Releases.Tests.Books;

/// <summary>The migration with records in ZooKeeper. The books get there from their releases' backups, which keep their level.</summary>
[Soak]
public sealed class ZooKeeperBookTests
{
    private const string Root = "/daybook";

    [SkippableTheory(typeof(MissingToolException)), InlineData("0.1.0"), InlineData("0.5.0")]
    public async Task Book_migrates_once_no_earlier_process_holds_a_lease(string release)
    {
        await using var server = await ZooKeeperServer.StartAsync();
        using var fixture = new Fixture(release, "features");
        var sample = (FeaturesSample)fixture.Sample;
        var options = new ZooKeeperOptions(server.ConnectString);
        var ledgers = new MemoryLedgerStore(ordersAcrossLedgers: false);
        File.Delete(Path.Combine(sample.BookFolder, "read-models.db"));
        await Stores(new DaybookBuilder()).RestoreAsync(sample.Backups, new() { SideEffectsOff = false });

        await using (var earlier = new SessionKeeper(options))
        {
            await using var lease = await new ZooKeeperLeases(earlier, Root).AcquireAsync("partitions/0", "process 7 on old"u8.ToArray());
            var refused = await Assert.ThrowsAsync<DaybookException>(() => sample.OpenAsync(with: Stores));
            Assert.Contains("running on it: process 7 on old.", refused.Message, StringComparison.Ordinal);
        }

        await using var book = await sample.OpenAsync(with: Stores);
        Assert.Equal(new Version(0, 6, 0), (await book.Admin.GetUpgradeStatusAsync()).Level);
        SampleAssert.Same(sample.Recorded, await sample.DescribeAsync(book));
        Assert.IsType<Outcome.Accepted>(await sample.Next.SendAsync(book));

        DaybookBuilder Stores(DaybookBuilder builder) =>
            builder.UseLedgers(_ => new ValueTask<ILedgerStore>(ledgers)).UseZooKeeper(options, Root);
    }
}
