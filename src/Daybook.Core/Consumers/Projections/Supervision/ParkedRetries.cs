using Daybook.Core.Log;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook.Reactions;

/// <summary>Where a consumer has parked.</summary>
/// <param name="Offset">The record that it cannot pass.</param>
/// <param name="Key">Identifies the event, or the offset if the failure is about no single event.</param>
internal sealed record ParkingSpot(JournalOffset Offset, string Key)
{
    public static ParkingSpot Of(JournalOffset offset, RecordedEvent? recorded) =>
        new(offset, recorded is null ? $"@{offset}" : AttemptRecord.KeyOf(recorded));
}

/// <summary>
/// Schedules the retries of <see cref="ProjectionOptions.RetriesAfterParking"/> for one run of a consumer. Each retry is recorded in the
/// book before it is made, so the next owner continues the schedule, and ends it if the process died during a retry. Safe for many threads.
/// </summary>
internal sealed partial class ParkedRetries(ProjectionId consumer, PartitionId partition, AttemptScope run)
{
    private const int Growth = 4;

    private static readonly TimeSpan s_longestDelay = TimeSpan.FromDays(1);

    /// <summary>An owner that finds an older count starts again: the consumer has probably recovered in between.</summary>
    private static readonly TimeSpan s_memory = TimeSpan.FromDays(7);

    private readonly AttemptTable _table = new(run with { Key = $"{run.Key}.parked" });

    private ProjectionOptions Options => run.Context.Options;

    private DateTimeOffset Now => run.Context.Time.GetUtcNow();

    /// <summary>Waits until the next retry is due.</summary>
    /// <param name="spot">Where the consumer is parked.</param>
    /// <param name="error">Why.</param>
    /// <param name="resumed">Ends the wait.</param>
    /// <param name="isAllowedIn">Whether the consumer's own limits allow a retry after a delay; null if it has none.</param>
    /// <returns>False if there is no further retry, the consumer was resumed, or the run ends.</returns>
    public async ValueTask<bool> WaitAsync(ParkingSpot spot, Exception? error, Task resumed, Func<TimeSpan, bool>? isAllowedIn)
    {
        if (Options.RetriesAfterParking == 0 || NeedsRepair(error))
            return false;
        var before = await CountAsync(spot).ConfigureAwait(false);
        if (DelayAfter(before) is not { } delay || isAllowedIn?.Invoke(delay) == false)
            return false;
        LogScheduled(run.Context.Logger, consumer.Label, partition, delay, before.Count + 1, Options.RetriesAfterParking);
        await resumed.WaitAsync(delay, run.Context.Time, run.Ending()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await run.Context.Scheduler.YieldAsync().ConfigureAwait(false); // leaves the thread of the timer
        if (resumed.IsCompleted || run.Ending().IsCancellationRequested)
            return false;
        _table.Set(before with { Count = before.Count + 1, Since = Now, IsInFlight = true });
        await _table.SaveAsync(run.Ending()).ConfigureAwait(false);
        return true;
    }

    /// <summary>A retry has ended, and the process is alive.</summary>
    public void NoteSurvived(ParkingSpot? spot)
    {
        if (spot is not null && _table.Land(spot.Key))
            _table.SaveSoon();
    }

    /// <summary>The consumer has passed the spot, or an operator has resumed it.</summary>
    public void Forget(ParkingSpot? spot)
    {
        if (spot is not null && _table.Remove(spot.Key))
            _table.SaveSoon();
    }

    /// <inheritdoc cref="AttemptTable.EndAsync"/>
    public ValueTask EndAsync() => _table.EndAsync();

    /// <summary>Stored data that is damaged, missing or too new does not change by waiting.</summary>
    private static bool NeedsRepair(Exception? error) =>
        error is DaybookException { Code: ErrorCode.Corrupted or ErrorCode.NewerFormat or ErrorCode.Truncated };

    private async ValueTask<EventAttempts> CountAsync(ParkingSpot spot)
    {
        await _table.LoadOnceAsync().ConfigureAwait(false);
        if (_table.Find(spot.Key) is { } found && (found.Crashes > 0 || Now - found.Since < s_memory))
            return found;
        return new EventAttempts(spot.Offset.Value, spot.Key, 0, Now);
    }

    /// <summary>Null if there is no further retry. A new owner has just made an attempt, so it waits at least the first delay.</summary>
    private TimeSpan? DelayAfter(EventAttempts before)
    {
        if (before.Crashes > 0 || before.Count >= Options.RetriesAfterParking)
            return null;
        var first = Options.FirstParkedDelay;
        var whole = TimeSpan.FromSeconds(Math.Min(first.TotalSeconds * Math.Pow(Growth, before.Count), s_longestDelay.TotalSeconds));
        return TimeSpan.FromTicks(Math.Clamp((before.Since + whole - Now).Ticks, first.Ticks, Math.Max(first.Ticks, whole.Ticks)));
    }

    [LoggerMessage(1602, LogLevel.Information,
        "{Projection} on partition {Partition} is parked, and is tried again in {Delay} (retry {Retry} of {Retries})")]
    private static partial void LogScheduled(
        ILogger logger, string projection, PartitionId partition, TimeSpan delay, int retry, int retries);
}
