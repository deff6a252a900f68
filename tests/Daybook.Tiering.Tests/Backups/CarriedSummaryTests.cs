using Daybook.Core.Log;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>A copy of a book keeps the summaries for filtered reads, but none of the records that it leaves behind.</summary>
public sealed class CarriedSummaryTests : IDisposable
{
    private static readonly EventFilter s_refunds = new() { Category = "refund" };

    private readonly JarBooks _books = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Book_restored_at_a_position_finds_the_events_that_take_the_offsets_of_dropped_ones(bool isClone)
    {
        BookPosition position;
        await using (var book = await Book("book").OpenAsync())
        {
            await AppendAsync(book, "refund", 1);
            await AppendAsync(book, "sale", 1550);
            position = await book.Streams.HeadAsync();
            await AppendAsync(book, "sale", 1000);
        }
        await using (var book = await Book("book").OpenAsync())
            await book.BackUpAsync(_books.Under);
        Assert.Empty(await new BackupPlace(_books.Under).VerifyAsync());

        await Book("copy").RestoreAsync(_books.Under, new RestoreOptions { Position = position, SharesLedgers = isClone });
        await using var copy = await Book("copy").WithTiers(tiers => tiers.Offload(_books.Under)).OpenAsync();
        Assert.Equal(1551, SummariesOf(copy)[0].End.Value);
        await AppendAsync(copy, "refund", 1000);

        Assert.Equal(1001, await copy.Streams.ReadAllAsync(filter: s_refunds).CountAsync());
        Assert.Empty(copy.OwnerOf(default).Summaries.Source.Lost);
    }

    [Fact]
    public async Task Book_that_has_lost_its_summaries_is_backed_up_and_promoted()
    {
        await using (var first = await Book("book").OpenAsync())
        {
            await AppendAsync(first, "sale", 2500);
            await AppendAsync(first, "refund", 3);
        }
        await using (var book = await Book("book").OpenAsync())
        {
            await book.Storage.Value!.Ledgers.DeleteAsync(SummariesOf(book)[0].Ledger);
            await book.BackUpAsync(_books.Under);
            await book.PromoteAsync(Book("larger"));
        }
        await Book("restored").RestoreAsync(_books.Under);

        foreach (var name in new[] { "larger", "restored" })
        {
            await using var copy = await Book(name).OpenAsync();
            Assert.Equal(3, await copy.Streams.ReadAllAsync(filter: s_refunds).CountAsync());
        }
    }

    public void Dispose() => _books.Dispose();

    private static IReadOnlyList<SummaryLedger> SummariesOf(Book book) => book.OwnerOf(default).Journal.Manifest.Summaries!;

    private static async Task AppendAsync(Book book, string category, int count)
    {
        EventData[] events = [new("noted", new byte[50])];
        foreach (var some in Enumerable.Range(0, count).Select(i => StreamId.For(category, $"{i}")).Chunk(50))
        {
            var appends = some.Select(each => book.Streams.AppendAsync(each, ExpectedVersion.Any, events, new(Guid.NewGuid())).AsTask());
            Assert.All(await Task.WhenAll(appends), outcome => Assert.IsType<Outcome.Accepted>(outcome));
        }
    }

    private DaybookBuilder Book(string name) => _books.Book(name).Configure(options => options.Partitions = 1);
}
