using Daybook.BookKeeper;
using Daybook.Cluster.Tests.Books;
using Daybook.Embedded;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Tiering;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Cluster.Tests.Postgres;

/// <summary>Books that move into PostgreSQL, within it, and out of it.</summary>
[Integration]
public sealed class MovesOnPostgresTests(PostgresTest.SharedPostgres shared) : PostgresTest(shared)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task J5_book_moves_from_a_folder_to_postgres_and_on_to_bookies_while_it_is_used()
    {
        var place = await NewPlaceAsync();
        await using var cluster = await BookieCluster.StartAsync(3);
        await using (var small = await Purses().UseEmbedded(Folder["book"]).OpenAsync())
        {
            await Load.SendAsync(small, 100);
            await Task.WhenAll(small.PromoteAsync(place.Book()).AsTask(), Load.TrySendAsync(small, 500));
        }
        await using (var medium = await place.Book().OpenAsync())
        {
            await Load.ExpectOnceAsync(medium);
            await Task.WhenAll(medium.PromoteAsync(Purses().UseBookKeeper(cluster.ConnectString)).AsTask(), Load.TrySendAsync(medium, 500));
        }

        await ExpectEndedAsync(place);
        foreach (var left in new[] { Folder["book"], place.Address })
            Assert.Contains("This book was promoted", await ToolAsync(1, "doctor", "--book", left), StringComparison.Ordinal);
        await ExpectAllAsync(Purses().UseBookKeeper(cluster.ConnectString));
        Assert.Contains("Only a book in a folder or in PostgreSQL",
            await ToolAsync(2, "promote", "--book", cluster.Place, "--to", (await NewPlaceAsync()).Address), StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task J5_F1_tool_promotes_a_book_that_another_process_writes_and_that_process_stops()
    {
        var (from, to) = (await NewPlaceAsync(), await NewPlaceAsync());
        await using (var owner = await from.Book().OpenAsync())
        {
            await Load.SendAsync(owner, 100);
            var promoting = ToolAsync(0, "promote", "--book", from.Address, "--to", to.Address);
            await Task.WhenAll(promoting, Load.TrySendAsync(owner, 5_000));

            Assert.Contains("Open it with UsePostgres", await promoting, StringComparison.Ordinal);
            await Wait.UntilAsync(() => owner.Partitions.All(partition => !partition.IsOwned), "the owner has stepped down");
        }

        await ExpectEndedAsync(from);
        await ExpectAllAsync(to.Book());
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Promotion_that_fails_after_the_seal_leaves_the_book_where_it_was_and_can_be_repeated()
    {
        var (from, to, further) = (await NewPlaceAsync(), await NewPlaceAsync(), await NewPlaceAsync());
        await using (var book = await from.Book().OpenAsync())
        {
            await Load.SendAsync(book, 50);
            await Assert.ThrowsAsync<IOException>(async () => await book.PromoteAsync(FailingAfter("journals/0", to.Book())));
        }
        await ExpectAllAsync(from.Book());

        await ToolAsync(0, "promote", "--book", from.Address, "--to", to.Address);
        await ExpectAllAsync(to.Book());

        // The second attempt had to relocate the ledgers, and they move on under the book's own ids.
        Assert.True((long)(await to.SqlAsync($"select max(id) from {to.Schema}_store.ledgers"))! > 1_000_000_000);
        await ToolAsync(0, "promote", "--book", to.Address, "--to", further.Address);
        await ExpectAllAsync(further.Book());
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Tool_restores_into_a_prepared_and_checked_schema_but_not_onto_a_book()
    {
        var (lost, place) = (await NewPlaceAsync(), await NewPlaceAsync());
        await using (var book = await lost.Book().OpenAsync())
        {
            await Load.SendAsync(book, 50);
            await book.BackUpAsync(Under.Folder(Folder["backups"]));
        }
        await place.SqlAsync(await ToolAsync(0, "schema", "--schema", place.Schema));
        await ToolAsync(0, "doctor", "--book", place.Address); // uses ledger ids

        Assert.Contains("postgres:***@", await RestoreAsync(0, place), StringComparison.Ordinal);

        Assert.Contains("There is a book already", await RestoreAsync(2, lost), StringComparison.Ordinal);
        await ExpectAllAsync(place.Book());

        Task<string> RestoreAsync(int code, Place into) => ToolAsync(code, "restore", "--from", Folder["backups"], "--book", into.Address);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Tool_backs_up_a_running_book_for_a_laptop()
    {
        var place = await NewPlaceAsync();
        await using var book = await place.Book().OpenAsync();
        await Load.SendAsync(book, 200);
        var (beside, backup) = (new PassingLoad(seed: 33), ToolAsync(0, "backup", "--book", place.Address, "--to", Folder["backups"]));
        await Task.WhenAll(backup, beside.SendUntilAsync(book, backup));

        await ToolAsync(0, "restore", "--from", Folder["backups"], "--book", Folder["laptop"]);

        await using var restored = await Purses().UseEmbedded(Folder["laptop"]).OpenAsync();
        Assert.Equal((200, 0), (await Load.AcknowledgedAsync(restored), await PassingLoad.SumAsync(restored)));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Tool_repartitions_a_running_book_into_another_schema()
    {
        var (from, to) = (await NewPlaceAsync(), await NewPlaceAsync());
        await using (var owner = await from.Book().OpenAsync())
        {
            await Load.SendAsync(owner, 100);
            var tool = ToolAsync(0, "repartition", "--book", from.Address, "--to", to.Address, "--partitions", "5");
            await Task.WhenAll(tool, Load.TrySendAsync(owner, 500));
        }

        await ExpectEndedAsync(from);
        await ExpectAllAsync(to.Book(partitions: 5));
    }

    private static async Task ExpectEndedAsync(Place place)
    {
        var ended = await Assert.ThrowsAsync<DaybookException>(async () => await place.Book().OpenAsync());
        Assert.Contains("This book was promoted", ended.Message, StringComparison.Ordinal);
    }

    private static DaybookBuilder FailingAfter(string written, DaybookBuilder target)
    {
        var open = target.Coordinator!;
        return target.UseCoordinator(async token => new PacedCoordinator(
            await open(token), written: key => key == written ? throw new IOException("killed") : Task.CompletedTask));
    }

    private async Task ExpectAllAsync(DaybookBuilder builder)
    {
        await using var book = await builder.OpenAsync();
        await Load.SendAsync(book, 20);
        await Load.ExpectOnceAsync(book);
    }
}
