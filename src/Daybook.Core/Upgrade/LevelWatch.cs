using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Jobs;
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

    private long? _aloneSince;
    private long? _remindedAt;

    public void Start(JobSupervisor jobs) => jobs.Start(
        new("level-watch") { Backoff = new(s_pollInterval, s_pollInterval), LogFailure = e => logger.LevelNotChecked(e.Message) },
        StepAsync);

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stopping)
    {
        var book = await job.Progress.IdleUntilAsync(storage.OpenedAsync(stopping)).ConfigureAwait(false);
        if (level.Value < BookLevels.Newest)
        {
            Remind();
            await FollowAsync(book, stopping).ConfigureAwait(false);
        }
        if (level.Value < BookLevels.Newest)
            return NextRun.After(s_pollInterval);
        if (_remindedAt is not null)
            logger.LevelRaised(BookLevels.Newest);
        return NextRun.Done;
    }

    private void Remind()
    {
        if (_remindedAt is not { } last)
            logger.BelowNewestLevel(level.Value, BookLevels.Newest);
        else if (time.GetElapsedTime(last) >= s_reminderInterval)
            logger.StayedBelowNewestLevel(level.Value, BookLevels.Newest);
        else
            return;
        _remindedAt = time.GetTimestamp();
    }

    private async ValueTask FollowAsync(StoredBook book, CancellationToken stopping)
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
        }
        catch
        {
            _aloneSince = null; // an older process may have run meanwhile
            throw;
        }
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
