using System.Text.Json.Nodes;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Tiering;
using static Daybook.Cli.Tests.Copies.TradingBooks;

namespace Daybook.Cli.Tests.Copies;

/// <summary>Every copy or rewrite of a book keeps its order by command, and later commands come after.</summary>
[Slow]
public sealed class KeptOrderTests
{
    public static TheoryData<bool> Clocks => [false, true];

    [Theory]
    [InlineData("restore promote", true), InlineData("repartition repartition import", false)]
    [InlineData("repartition restore repartition", true), InlineData("import repartition", false), InlineData("import import", true)]
    public async Task Copies_have_the_order_of_their_source(string operations, bool isStopped)
    {
        using var books = new TradingBooks(isStopped);
        var (book, partitions) = (await books.CreateAsync("0", 4), 4);
        foreach (var (step, operation) in operations.Split(' ').Index())
        {
            partitions = operation is "restore" or "promote" ? partitions : partitions == 4 ? 3 : 4;
            var (before, target, under) = (await ReadAsync(book), books.At($"{step + 1}", partitions), new MemoryUnderStore());
            await using (book)
            {
                await (operation == "restore" ? book.BackUpAsync(under).AsTask()
                    : operation == "promote" ? book.PromoteAsync(target).AsTask()
                    : operation == "repartition" ? book.RepartitionAsync(target, partitions).AsTask() : Task.CompletedTask);
            }
            if (operation == "restore")
                await target.RestoreAsync(under);
            if (operation == "import")
                await books.ExportAndImportAsync($"{step}", $"{step + 1}", partitions);
            await AssertContinuesAsync(books, book = await books.OpenAsync($"{step + 1}", partitions), before);
        }
        await book.DisposeAsync();
    }

    [Theory, MemberData(nameof(Clocks))]
    public async Task Repartitioning_under_load_has_the_order_of_a_live_reader(bool isStopped)
    {
        using var books = new TradingBooks(isStopped);
        await using var book = await books.CreateAsync("old", 4);
        var seen = new List<CommandId>();
        var reading = Record.ExceptionAsync(async () =>
        {
            await foreach (var command in book.Streams.SubscribeToTransactionsAsync())
                seen.Add(command.CommandId);
        });
        var trading = Record.ExceptionAsync(() => books.TradeAsync(book, rounds: int.MaxValue));
        await Wait.UntilAsync(() => seen.Count > 250, "the reader is live");

        await book.RepartitionAsync(books.At("new", 3), 3);

        await Task.WhenAll(reading, trading);
        await using var copy = await books.OpenAsync("new", 3);
        Assert.Equal(seen, await copy.Streams.ReadTransactionsAsync().Select(each => each.CommandId).Take(seen.Count).ToListAsync());
    }

    [Fact]
    public void Copied_journals_of_several_owners_get_one_ceiling_and_old_ones_get_none()
    {
        JournalManifest[] journals = [new() { Ceiling = new(2, 5) }, new() { Ceiling = new(3, 9) }, new()];

        Assert.All(journals.Select(NewBook.CeilingOver(journals)), each => Assert.Equal(new(3, long.MaxValue), each.Ceiling));
        Assert.Null(NewBook.CeilingOver(journals[2..])(journals[2]).Ceiling);
    }

    [Fact]
    public async Task Former_position_skips_no_branch_that_was_placed_with_its_decision()
    {
        using var books = new TradingBooks(isStopped: false);
        await using var book = await books.CreateAsync("old", 2);
        var before = await book.Streams.ReadAllAsync().ToListAsync();

        await book.RepartitionAsync(books.At("new", 4), 4); // each new partition has one source, whose position alone counts

        await using var copy = await books.OpenAsync("new", 4);
        for (var taken = 1; taken < before.Count; taken += 2)
        {
            var rest = await copy.Streams.ReadAllAsync(before[taken - 1].Checkpoint).Select(e => e.Recorded).ToListAsync();
            Assert.Empty(before[taken..].Select(e => e.Recorded).ExceptBy(rest.Select(NameOf), NameOf));
        }

        static string NameOf(RecordedEvent e) => $"{e.Stream}#{e.Version}";
    }

    [Theory, MemberData(nameof(Clocks))]
    public async Task Restore_to_a_time_within_an_entry_keeps_the_order(bool isStopped)
    {
        using var books = new TradingBooks(isStopped);
        await using var book = await books.CreateAsync("old", 4);
        var (before, moment, under) = (await ReadAsync(book), books.GetUtcNow(), new MemoryUnderStore());
        books.Ahead += TimeSpan.FromSeconds(5);
        await books.TradeAsync(book, rounds: 2);
        await book.RepartitionAsync(books.At("new", 3), 3); // its entries are large
        await using (var copy = await books.OpenAsync("new", 3))
            await copy.BackUpAsync(under);

        await books.At("earlier", 3).RestoreAsync(under, new RestoreOptions { Time = moment });

        await using var restored = await books.OpenAsync("earlier", 3);
        await AssertContinuesAsync(books, restored, before);
    }

    [Theory, MemberData(nameof(Clocks))]
    public async Task Redaction_deletion_of_a_tenant_and_expiry_keep_the_order_of_the_rest(bool isStopped)
    {
        using var books = new TradingBooks(isStopped);
        List<string> kept;
        await using (var book = await books.CreateAsync("book", 3))
        {
            await Task.WhenAll(books.TradeAsync(book, 4), books.TradeAsync(book.ForTenant("north"), 4));
            kept = await ReadAsync(book);
            long[] versions = [.. kept.Where(e => e.StartsWith("desk/a#", StringComparison.Ordinal)).Select((_, i) => i + 1L)];

            await book.Admin.RedactAsync(new(new StreamId("desk/a"), [.. versions], [new("note")], "a test"));
            Assert.Equal(kept, await ReadAsync(book));
            await book.Admin.DeleteTenantAsync("north");
            Assert.NotEqual(0, kept.RemoveAll(e => e.Contains("north", StringComparison.Ordinal)));
            Assert.Equal(kept, await ReadAsync(book));
        }
        await using var expiring = await books.At("book", 3).WithRetention(r => r.Category<Desk>(Retention.Last(8))).OpenAsync(time: books);
        await Wait.UntilAsync(async () => (await ReadAsync(expiring)).Count < kept.Count * 2 / 3, "events have expired");
        var rest = await ReadAsync(expiring);
        Assert.InRange(rest.Count, 100, kept.Count);
        Assert.Equal(kept.Intersect(rest), rest);
    }

    [Fact]
    public async Task Tenant_keeps_its_order_after_the_events_of_its_new_book_and_its_file_sorts_in_that_order()
    {
        using var books = new TradingBooks(isStopped: true);
        List<string> moved, own;
        await using (var book = await books.OpenAsync("old", 4))
        {
            await books.TradeAsync(book.ForTenant("north"));
            moved = await ReadAsync(book);
        }
        await using (var book = await books.CreateAsync("new", 3))
            own = await ReadAsync(book);

        await books.ExportAndImportAsync("old", "new", 3, "--tenant", "north");

        Assert.Equal(moved.Select(e => e.Split(' ')[0]), File.ReadLines(books["file"]).Select(line => JsonNode.Parse(line)!)
            .OrderBy(e => (string?)e["order"], StringComparer.Ordinal).ThenBy(e => (int)e["rank"]!)
            .Select(e => $"{e["stream"]}#{e["version"]}"));
        await using var joined = await books.OpenAsync("new", 3);
        await AssertContinuesAsync(books, joined, [.. own, .. moved]);
    }

    private static async Task AssertContinuesAsync(TradingBooks books, Book copy, List<string> before)
    {
        Assert.Equal(before, await ReadAsync(copy));
        books.Ahead -= TimeSpan.FromSeconds(30);
        await books.TradeAsync(copy, rounds: 3);
        var after = await ReadAsync(copy);
        Assert.True(after.Count > before.Count);
        Assert.Equal(HashOf(before), HashOf(after.Take(before.Count)));
    }
}
