using System.Text;
using Daybook.BookKeeper;
using Daybook.BookKeeper.Store;
using Daybook.Cluster.Tests.Support;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Leaks;

namespace Daybook.Cluster.Tests.Books;

/// <summary>A redaction and deletions in a book on real bookies, while clients use it.</summary>
[Integration]
public sealed class RemovalOnBookiesTests
{
    private const string Card = "4111111111111111";
    private const string Secret = "hushhush";

    private static readonly StreamId s_note = new("note/1");
    private static readonly StreamId s_memo = new("memo/1");

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Removed_values_are_in_no_ledger_or_record_and_the_next_owner_has_all_others()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        var load = new PassingLoad(seed: 17);
        await using (var book = await OpenAsync(cluster))
        {
            await WriteAsync(book);
            Assert.NotEmpty(await SearchAsync(book, Card));
            Assert.NotEmpty(await SearchAsync(book, Secret));

            var removing = Task.WhenAll(
                book.Admin.RedactAsync(new(s_note, [1], [new("card")], "PCI")).AsTask(), book.Admin.DeleteTenantAsync("north").AsTask(),
                book.Admin.DeleteAggregatesAsync([s_memo]).AsTask());
            await load.SendUntilAsync(book, removing);
            await removing;

            Assert.Empty(await SearchAsync(book, Card, Secret));
        }

        await using var next = await OpenAsync(cluster);
        await load.ExpectOnceAsync(next);
        Assert.Equal("""{"card":"[redacted]"}"""u8.ToArray(), (await next.Streams.ReadAsync(s_note).SingleAsync()).Data.ToArray());
        Assert.Null((await next.ForTenant("north").ReadAsync<Purse>($"{Secret}0")).State);
    }

    private static async Task WriteAsync(Book book)
    {
        EventData[] events = [new("note", Encoding.UTF8.GetBytes($$"""{"card":"{{Card}}"}"""))];
        await book.Streams.AppendAsync(s_note, ExpectedVersion.Any, events, CommandId.From("note", "1"));
        await book.Streams.AppendAsync(s_memo, ExpectedVersion.Any, events, CommandId.From("memo", "1"));
        for (var i = 1; i < 12; i++)
            await book.ForTenant("north").SendAsync(new Pass($"{Secret}0", $"{Secret}{i}", 1), CommandId.From("pass", $"{i}"));
    }

    private static async Task<SortedSet<string>> SearchAsync(Book book, params string[] values)
    {
        var stores = book.Storage.Value!;
        return (await (await new LeakSearch(values).InLedgersAsync(stores.Ledgers)).InRecordsAsync(stores.Coordinator)).Places;
    }

    private static ValueTask<Book> OpenAsync(BookieCluster cluster) => new DaybookBuilder()
        .UseBookKeeper(Clients.Options(cluster.ConnectString), new BookKeeperStoreOptions()).AddHandlers(typeof(PurseHandlers))
        .Configure(options => options.Partitions = 4).OpenAsync();
}
