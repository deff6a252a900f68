using Daybook.BookKeeper;
using Daybook.BookKeeper.Store;
using Daybook.Cluster.Tests.Support;
using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Servers.Debian;
using Daybook.Tiering;
using Daybook.ZooKeeper;

namespace Daybook.Cluster.Tests.Deleting;

[Integration, Collection(ThreeBookiesCollection.Name)]
public sealed class BookieDeletionTests(ThreeBookies shared) : ServerDeletionTests
{
    [SkippableTheory(typeof(MissingToolException)), InlineData(null), InlineData("twins"), Soak]
    public async Task Copy_with_the_same_id_on_the_same_bookies_keeps_its_ledgers(string? name)
    {
        using var one = new TemporaryFolder();
        using var other = new TemporaryFolder();
        var (deleted, kept) = (await NamedAsync(name), await NamedAsync(name));
        var id = await InFolder(one).FillAsync(Load);
        TemporaryFolder.Copy(one.Path, other.Path);
        await using (var book = await InFolder(one).Book().OpenAsync())
            await book.Admin.PromoteAsync(kept.Book());
        var ledgers = await kept.CountLedgersAsync();
        await using (var book = await InFolder(other).Book().OpenAsync())
            await book.Admin.PromoteAsync(deleted.Book());

        await deleted.DeleteAsync(0, id, name is null ? [] : ["--ledger-name", name]);

        Assert.Equal(ledgers, await kept.CountLedgersAsync());
        await kept.ExpectIntactAsync(Load);

        static Location InFolder(TemporaryFolder folder) => new(folder.Path, book => book.UseEmbedded(folder.Path));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Ledgers_with_a_chosen_name_are_deleted_only_by_that_name_and_the_successor_keeps_its_own()
    {
        var (from, to) = (await NamedAsync("chosen"), await NamedAsync("chosen"));
        var id = await from.FillAsync(Load);
        await using (var book = await from.Book().OpenAsync())
            await book.Admin.RepartitionAsync(to.Book(3), 3);

        Assert.Contains("--ledger-name", await from.DeleteAsync(2, id), StringComparison.Ordinal);
        await from.DeleteAsync(0, id, "--ledger-name", "chosen");

        await to.ExpectIntactAsync(Load, 3);
        await to.DeleteAsync(0, await to.FillAsync(Load, 3), "--ledger-name", "chosen");
        Assert.Equal(0, await to.CountLedgersAsync());
    }

    /// <summary>With a wrong ledgers root, the ids in the manifests are those of another book's ledgers.</summary>
    [SkippableTheory(typeof(MissingToolException)), InlineData(false), InlineData(true), Soak]
    public async Task Ledgers_of_another_book_with_the_same_ids_and_name_are_kept(bool hasEnded)
    {
        var name = $"{Guid.NewGuid()}";
        var (deleted, kept) = (await NamedAsync(null), await NamedAsync(name));
        await (await deleted.Book().OpenAsync()).DisposeAsync();
        var (id, other) = ((await deleted.DryRunAsync()).Id, await kept.FillAsync(Load));
        if (hasEnded)
            await deleted.RepartitionAsync(await NamedAsync(null), 3);
        await using (StoredBook from = await kept.AttachAsync(), to = await deleted.AttachAsync())
        {
            for (var number = 0; number < 2; number++)
            {
                var source = await from.Coordinator.ReadAsync(BookKeys.Manifest(new(hasEnded ? 1 - number : number)));
                var target = await to.Coordinator.ReadAsync(BookKeys.Manifest(new(number)));
                await SettledWrite.WriteAsync(to.Coordinator, target!.Key, source!.Value.ToArray(), target.Version, default);
            }
        }

        var refusal = await deleted.DeleteAsync(2, hasEnded ? other : id, "--ledger-name", name);

        Assert.Contains($"belong to book {other}", refusal, StringComparison.Ordinal);
        await kept.ExpectIntactAsync(Load);
    }

    private protected override Task<Location> NewAsync() => NamedAsync(null);

    private async Task<Location> NamedAsync(string? name)
    {
        var (cluster, root) = (await shared.StartedAsync(), $"/b{Guid.NewGuid():N}");
        var client = new BookKeeperOptions(new ZooKeeperOptions(cluster.ConnectString));
        return new(cluster.Place + root, book => book.UseBookKeeper(client, new BookKeeperStoreOptions { Book = name ?? root }, root));
    }
}
