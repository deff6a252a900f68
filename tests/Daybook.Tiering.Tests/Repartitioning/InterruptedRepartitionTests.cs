using Daybook.Memory;
using Daybook.Testing.Faults;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>What is there when a re-partitioning fails: one book, which opens, and a way to try again.</summary>
public sealed class InterruptedRepartitionTests : IDisposable
{
    private readonly JarBooks _books = new();

    [Fact, Soak]
    public async Task Repartitioning_that_is_cancelled_at_any_step_leaves_the_book_and_can_be_repeated()
    {
        await using (var book = await _books.Book().OpenAsync())
            await JarBooks.FillAsync(book);
        for (var step = 1; !await TryAsync(step); step++)
        {
            await Assert.ThrowsAsync<DaybookException>(async () => await New().OpenAsync());
            Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(_books.Book()));
        }
        await Assert.ThrowsAsync<DaybookException>(async () => await _books.Book().OpenAsync());
        Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(New()));

        async Task<bool> TryAsync(int step)
        {
            using var cancel = new CancellationTokenSource();
            var writes = 0;
            await using var book = await _books.Book().OpenAsync();
            try
            {
                await book.RepartitionAsync(New(records => new PacedCoordinator(
                    records, written: _ => ++writes == step ? cancel.CancelAsync() : Task.CompletedTask)), 3,
                    cancellationToken: cancel.Token);
                return true;
            }
            catch (OperationCanceledException)
            {
                return false;
            }
        }
    }

    [Fact]
    public async Task Repartitioning_that_is_interrupted_at_its_last_step_is_ended_by_the_next()
    {
        await JarBooks.SumAsync(_books.Book());
        var builder = _books.Book();
        var open = builder.Coordinator!;
        builder.UseCoordinator(async token => new PacedCoordinator(
            await open(token), written: key =>
                key == "book/id" ? throw new IOException("killed once the old book was left") : Task.CompletedTask));
        await using (var book = await builder.OpenAsync())
        {
            await JarBooks.FillAsync(book);
            await Assert.ThrowsAsync<IOException>(async () => await book.RepartitionAsync(_books.Book("new"), 3));
        }
        await Assert.ThrowsAsync<DaybookException>(async () => await _books.Book().OpenAsync());
        await Assert.ThrowsAsync<DaybookException>(async () => await New().OpenAsync());
        await using (var old = await _books.Book().Setup.OpenStoresAsync(default))
            await RepartitionExtensions.RepartitionAsync(
                old.Ledgers, old.Coordinator, null, _books.Book("new"), 3, () => throw new InvalidOperationException("It has been left."),
                null, default);
        Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(New()));
    }

    [Fact]
    public async Task Book_whose_new_place_is_full_works_on()
    {
        await using var book = await _books.Book().OpenAsync();
        await JarBooks.FillAsync(book);
        var full = new FaultyLedgerStore(
            new MemoryLedgerStore()) { ThrowFromAppends = () => new DaybookException(ErrorCode.StoreFailed, "The disk is full.") };
        var target = new DaybookBuilder().UseLedgers(_ => new(full)).UseCoordinator(_ => new(new MemoryCoordinator()));
        Assert.Equal(ErrorCode.StoreFailed,
            (await Assert.ThrowsAsync<DaybookException>(async () => await book.RepartitionAsync(target, 3))).Code);
        Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(book));
    }

    [Fact, Soak]
    public async Task Ledger_that_gave_way_to_another_is_looked_for_again()
    {
        var (builder, failures) = (_books.Book(), 0);
        var store = await builder.Ledgers!(default);
        await using var closing = (IAsyncDisposable)store; // the wrapper does not close it
        var ledgers = new FaultyLedgerStore(store);
        await using (var book = await builder.UseLedgers(_ => new(ledgers)).OpenAsync())
        {
            await JarBooks.FillAsync(book);
            ledgers.ThrowFromReads = ledger => failures++ is >= 14 and < 17 ? new DaybookException(ErrorCode.NoSuchLedger, "gone") : null;
            await book.RepartitionAsync(_books.Book("new"), 3);
        }
        Assert.InRange(failures, 17, int.MaxValue);
        Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(New()));
    }

    [Theory]
    [InlineData(4, "already has 4 partitions")]
    [InlineData(0, "Partitions is 0; it must be between 1 and 4096")]
    [InlineData(5000, "Partitions is 5000; it must be between 1 and 4096")]
    [InlineData(8, "There is a book already")]
    public async Task Repartitioning_that_makes_no_sense_is_refused(int partitions, string why)
    {
        await using (var other = await New().OpenAsync())
            await JarBooks.FillAsync(other, 1);
        await using var book = await _books.Book().OpenAsync();
        await JarBooks.FillAsync(book);
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.RepartitionAsync(_books.Book("new"), partitions));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(book));
    }

    public void Dispose() => _books.Dispose();

    private DaybookBuilder New(Func<Daybook.Coordination.ICoordinator, Daybook.Coordination.ICoordinator>? around = null)
    {
        var builder = _books.Book("new").Configure(o => o.Partitions = 3);
        var open = builder.Coordinator!;
        return around is null ? builder : builder.UseCoordinator(async token => around(await open(token)));
    }
}
