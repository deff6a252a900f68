using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Upgrade;

/// <summary>
/// Runs while a book is below the newest level. It notices when another process raises the level, resumes an interrupted finalization,
/// finalizes automatically if that is configured, and otherwise reminds operators once a day.
/// </summary>
/// <param name="storage">The stores of the book.</param>
/// <param name="level">The level that this process works at.</param>
/// <param name="finalizeAfter">See <see cref="DaybookOptions.FinalizeUpgradeAfter"/>.</param>
/// <param name="scheduler">Runs it.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Where to log.</param>
internal sealed class LevelWatch(
    Opening<StoredBook> storage, CurrentLevel level, TimeSpan? finalizeAfter, Scheduler scheduler, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_reminderInterval = TimeSpan.FromDays(1);

    private readonly ConditionLog _failures = new(time);
    private long? _aloneSince;

    public async Task RunAsync(CancellationToken stopping)
    {
        var book = await storage.OpenedAsync(stopping).ConfigureAwait(false);
        if (level.Value >= BookLevels.Newest)
            return;
        logger.BelowNewestLevel(level.Value, BookLevels.Newest);
        for (var reminded = time.GetTimestamp(); !await IsRaisedAsync(book, stopping).ConfigureAwait(false);)
        {
            if (time.GetElapsedTime(reminded) >= s_reminderInterval)
            {
                reminded = time.GetTimestamp();
                logger.StayedBelowNewestLevel(level.Value, BookLevels.Newest);
            }
            await scheduler.DelayAsync(s_pollInterval, time, stopping).ConfigureAwait(false);
        }
        logger.LevelRaised(BookLevels.Newest);
    }

    private async ValueTask<bool> IsRaisedAsync(StoredBook book, CancellationToken stopping)
    {
        try
        {
            var stored = await level.RefreshAsync(stopping).ConfigureAwait(false);
            if (stored.Level < BookLevels.Newest && (stored.Raising is not null || await IsDueAsync(book, stopping).ConfigureAwait(false)))
            {
                var raise = new LevelRaise(book, scheduler, time);
                if (stored.Raising is null)
                    await raise.RunAsync(stopping).ConfigureAwait(false);
                else
                    await raise.ResumeAsync(stopping).ConfigureAwait(false);
                await level.RefreshAsync(stopping).ConfigureAwait(false);
            }
            _failures.End(out _);
        }
        catch (Exception e) when (!stopping.IsCancellationRequested) // a coordinator may throw anything
        {
            _aloneSince = null; // an older process may have run meanwhile
            if (_failures.Observe(out _))
                logger.LevelNotChecked(e.Message);
        }
        return level.Value >= BookLevels.Newest;
    }

    /// <summary>Whether this process has seen no older one for the configured time.</summary>
    private async ValueTask<bool> IsDueAsync(StoredBook book, CancellationToken stopping)
    {
        if (finalizeAfter is not { } wait)
            return false;
        var older = await book.FindOlderProcessesAsync(BookLevels.Newest, stopping).ConfigureAwait(false)
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                $"The book's coordinator cannot list its processes, so {nameof(DaybookOptions.FinalizeUpgradeAfter)} has no effect. " +
                "Stop all older processes, and call FinalizeUpgradeAsync.");
        _aloneSince = older.Count > 0 ? null : _aloneSince ?? time.GetTimestamp();
        return _aloneSince is { } since && time.GetElapsedTime(since) >= wait;
    }
}
