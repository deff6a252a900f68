using Daybook.Memory;
using Daybook.Testing.Faults;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Promotion;

/// <summary>Books that move to other stores while clients send commands.</summary>
[Slow]
public sealed class PromotionTests : IDisposable
{
    private readonly JarBooks _books = new();

    [Fact]
    public async Task Promoted_book_has_all_that_was_acknowledged_and_the_same_positions()
    {
        var (pours, before) = (new LastPours(), (IReadOnlyList<Position>)[]);
        await using (var book = await _books.Book().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            before = await PositionsOfAsync(book);
            await pours.BeginAsync(book);
            await book.PromoteAsync(_books.Book("larger"));
            await pours.EndAsync();
        }
        await using (var promoted = await _books.Book("larger").OpenAsync())
        {
            Assert.Equal(before, await PositionsOfAsync(promoted));
            await pours.CheckAsync(promoted);
        }
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await _books.Book().OpenAsync());
        Assert.Equal((ErrorCode.InvalidArgument, true),
            (refused.Code, refused.Message.StartsWith("This book was promoted", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true, ErrorCode.StoreFailed)] // while the book works on
    [InlineData(false, ErrorCode.VersionMismatch)] // once its partitions have stopped
    public async Task Book_whose_promotion_fails_goes_on_where_it_was(bool isEarly, ErrorCode expected)
    {
        await using (var book = await _books.Book().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            var (ledgers, records) = (new FaultyLedgerStore(new MemoryLedgerStore()), new MemoryCoordinator());
            if (isEarly)
                ledgers.ThrowFromAppends = () => new DaybookException(ErrorCode.StoreFailed, "full");
            await records.CreateAsync("journals/0", default);
            var target = new DaybookBuilder().UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(records));
            Assert.Equal(expected, (await Assert.ThrowsAsync<DaybookException>(async () => await book.PromoteAsync(target))).Code);
            if (isEarly)
                await JarBooks.FillAsync(book, by: 0);
        }
        Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(_books.Book()));
    }

    [Fact]
    public async Task Promotion_that_is_interrupted_at_its_last_step_leaves_no_two_books_and_is_ended_by_the_next()
    {
        await JarBooks.SumAsync(_books.Book());
        var builder = _books.Book();
        var open = builder.Coordinator!;
        builder.UseCoordinator(async token => new PacedCoordinator(
            await open(token), written: key =>
                key == "book/id" ? throw new IOException("killed once the old place was left") : Task.CompletedTask));
        await using (var book = await builder.OpenAsync())
        {
            await JarBooks.FillAsync(book);
            await Assert.ThrowsAsync<IOException>(async () => await book.PromoteAsync(_books.Book("larger")));
        }
        await Assert.ThrowsAsync<DaybookException>(async () => await _books.Book().OpenAsync());
        await Assert.ThrowsAsync<DaybookException>(async () => await _books.Book("larger").OpenAsync());
        await using (var old = await _books.Book().Setup.OpenStoresAsync(default))
            await PromotionExtensions.PromoteClosedAsync(new(old.Ledgers, old.Coordinator), keys: null, _books.Book("larger"), default);
        Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(_books.Book("larger")));
    }

    [Fact]
    public async Task Book_is_not_promoted_onto_another()
    {
        await using (var other = await _books.Book("other").OpenAsync())
            await JarBooks.FillAsync(other);
        await using var book = await _books.Book().OpenAsync();
        await JarBooks.FillAsync(book, by: 1);
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.PromoteAsync(_books.Book("other")));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Equal(JarBooks.Jars, await JarBooks.SumAsync(book));
        Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(_books.Book("other")));
    }

    public void Dispose() => _books.Dispose();

    /// <summary>Where the first event of each jar stands.</summary>
    private static async Task<IReadOnlyList<Position>> PositionsOfAsync(Book book) =>
        await Enumerable.Range(0, JarBooks.Jars).ToAsyncEnumerable()
        .Select(async (int jar, CancellationToken stop) =>
            (await book.Streams.ReadAsync(StreamId.For("jar", $"{jar}"), cancellationToken: stop).FirstAsync(stop)).Position).ToListAsync();
}
