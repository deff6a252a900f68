using System.Text;
using Daybook.BookKeeper;
using Daybook.Cluster.Tests.Support;
using Daybook.Embedded;
using Daybook.Memory;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Tiering;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Cluster.Tests.Books;

/// <summary>Books that move into a cluster that has had ledgers.</summary>
[Collection(ThreeBookiesCollection.Name)]
[Integration]
public sealed class UsedClusterTests(ThreeBookies bookies) : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly PassingLoad _load = new(seed: 54);

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Promotion_works_after_doctor_and_after_failed_attempts()
    {
        var cluster = await bookies.StartedAsync();
        var place = $"{cluster.Place}/promoted";
        await Tools.ExpectAsync(0, "doctor", "--book", place);
        foreach (var key in (string[])["book/id", "journals/0"])
        {
            await using var book = await Purses().UseEmbedded(_folder["book"]).OpenAsync();
            await _load.SendAsync(book, 20);
            await Assert.ThrowsAsync<IOException>(async () => await book.PromoteAsync(FailingAfter(key, On(cluster, "/promoted"))));
        }

        await Tools.ExpectAsync(0, "promote", "--book", _folder["book"], "--to", place);

        await using (var stores = await On(cluster, "/promoted").Setup.OpenStoresAsync(default))
        {
            var record = await stores.Coordinator.ReadAsync("book/partitions");
            Assert.Matches("^2 relocated [0-9]+ to 1[0-9]{6}000000000$", Encoding.ASCII.GetString(record!.Value.Span));
            Assert.All(await stores.Ledgers.ListAsync().ToListAsync(), ledger => Assert.InRange(ledger.Value, 0, 100));
        }
        await using var promoted = await On(cluster, "/promoted").OpenAsync();
        await _load.SendAsync(promoted, 20);
        await _load.ExpectOnceAsync(promoted);
        await Tools.ExpectAsync(0, "verify", "--book", place);
        await Tools.ExpectAsync(0, "ledgers", "list", "--book", place);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Restored_book_lives_beside_its_original_and_can_be_backed_up_and_repartitioned()
    {
        var (cluster, first, second) = (await bookies.StartedAsync(), new MemoryUnderStore(), new MemoryUnderStore());
        await using var original = await On(cluster, "/original").OpenAsync();
        await _load.SendAsync(original, 100);
        await original.BackUpAsync(first);
        var beside = new PassingLoad(seed: 55);
        var restore = On(cluster, "/restored").RestoreAsync(first).AsTask();
        await beside.SendUntilAsync(original, restore);
        await restore;

        await using (var restored = await On(cluster, "/restored").OpenAsync())
        {
            await _load.ExpectOnceAsync(restored);
            await restored.BackUpAsync(second);
        }
        await using (var restored = await On(cluster, "/restored").OpenAsync())
            await _load.SendAsync(restored, 50);
        await Tools.ExpectAsync(0, "repartition", "--book", $"{cluster.Place}/restored", "--to", $"{cluster.Place}/more",
            "--partitions", "3");

        await Purses().UseEmbedded(_folder["copy"]).RestoreAsync(second);
        await using var copy = await Purses().UseEmbedded(_folder["copy"]).OpenAsync();
        Assert.Equal(100, await _load.AcknowledgedAsync(copy));
        Assert.Equal(300, (await Tools.ExpectAsync(0, "export", "--book", $"{cluster.Place}/more")).Count('\n'));
        Assert.Equal(beside.Accepted, await beside.AcknowledgedAsync(original));
        await using (var stores = await On(cluster, "/restored").Setup.OpenStoresAsync(default))
        {
            foreach (var ledger in await stores.Ledgers.ListAsync().ToListAsync())
                await stores.Ledgers.DeleteAsync(ledger);
            Assert.Empty(await stores.Ledgers.ListAsync().ToListAsync());
        }
        await Tools.ExpectAsync(0, "verify", "--book", $"{cluster.Place}/original");
    }

    public void Dispose() => _folder.Dispose();

    private static DaybookBuilder Purses() => new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).Configure(o => o.Partitions = 2);

    private static DaybookBuilder On(BookieCluster cluster, string root) => Purses().UseBookKeeper(cluster.ConnectString, root: root);

    private static DaybookBuilder FailingAfter(string written, DaybookBuilder target)
    {
        var open = target.Coordinator!;
        return target.UseCoordinator(async token => new PacedCoordinator(
            await open(token), written: key => key == written ? throw new IOException("killed") : Task.CompletedTask));
    }
}
