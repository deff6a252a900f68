using Daybook.Memory;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Promotion;

/// <summary>A store that has used the ids of the book's ledgers, and cannot keep them under others.</summary>
public sealed class UsedStoreTests : IDisposable
{
    private readonly JarBooks _books = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Promotion_and_restore_are_refused_and_leave_nothing(bool isRestore)
    {
        var (ledgers, records, under) = (new MemoryLedgerStore { LastLedger = 1000 }, new MemoryCoordinator(), new MemoryUnderStore());
        var target = new DaybookBuilder().UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(records));
        await using var book = await _books.Book().OpenAsync();
        await JarBooks.FillAsync(book, 1);
        await book.BackUpAsync(under);

        var refused = await Assert.ThrowsAsync<DaybookException>(
            () => isRestore ? target.RestoreAsync(under).AsTask() : book.PromoteAsync(target).AsTask());

        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Empty(await records.ListAsync("book"));
        Assert.Empty(await ledgers.ListAsync().ToListAsync());
        Assert.Equal(JarBooks.Jars, await JarBooks.SumAsync(book));
    }

    public void Dispose() => _books.Dispose();
}
