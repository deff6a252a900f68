using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Tests.Records.Batches;
using Daybook.Core.Tests.Upgrading;
using Daybook.Scheduling;
using Daybook.Servers;
using static Daybook.Core.Tests.Heads.PagedBook;

namespace Daybook.Core.Tests.Heads;

/// <summary>Up to 0.2.0 a recovery point had the heads of all streams. The first takeover moves them into runs.</summary>
[Slow]
public sealed class ConversionTests
{
    private const int Wallets = 1000;

    private readonly PagedBook _book = new();

    [Fact]
    public async Task Old_book_converts_with_a_bounded_number_of_heads()
    {
        await WriteOldAsync();

        await ExpectConvertedAsync();
    }

    [Fact]
    public async Task Interrupted_conversion_is_completed_by_the_next_owner()
    {
        await WriteOldAsync();
        _book.RunsLeft = 1;
        await using (_book.Builder().Start())
            await Wait.UntilAsync(() => _book.RefusesRuns, "the conversion has failed");
        Assert.True(await _book.ManifestAsync() is { Heads: { Runs.Count: 1, End.Value: 0 } });
        _book.RefusesRuns = false;

        await ExpectConvertedAsync();
    }

    private async Task ExpectConvertedAsync()
    {
        await using var book = await _book.OpenAsync();
        Assert.InRange(await HeadsInMemoryAsync(book), 0, CachedStates + 3 * DirtyHeads);
        await ExpectAsync(book, Wallets + 100);
        Assert.InRange((await _book.ManifestAsync()).HeadsEnd.Value, Wallets, long.MaxValue);
    }

    /// <summary>A hundred more wallets follow the recovery point.</summary>
    private async Task WriteOldAsync()
    {
        await using (var book = await _book.OpenAsync())
            await FillAsync(book, 1, Wallets + 100);
        await OldLevels.DropIndexesAsync(_book.Records);
        await using (var lease = await _book.Records.AcquireAsync(BookKeys.PartitionLease(default)))
        {
            var takeover = new JournalTakeover(_book.Ledgers, _book.Records, new(default, 1, default), Scheduler.ThreadPool);
            await using var journal = await takeover.RunAsync(lease.Epoch, default);
            var recovery = new PartitionRecovery(1000, warning => throw warning);
            var state = await recovery.RunAsync(journal.Reader, new JournalOffset(Wallets), default);
            await journal.TakeRecoveryPointAsync(
                writer => new OldRecoveryPoint(state, recovery.Next).WriteAsync(writer, lease.Epoch), default);
        }
        await OldLevels.LowerAsync(_book.Records, BookLevels.V02);
    }
}
