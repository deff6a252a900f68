using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>
/// Tells the readers of a process about removals in other processes. A removal is announced a while before it ends, so a check for
/// announcements stays valid for a part of that time. Thread-safe.
/// </summary>
internal sealed class RemovalCheck(
    CurrentModel models, ISubscriptionRecords records, Retries retries, BookClosing closing, Scheduler scheduler, TimeProvider time)
{
    private static readonly TimeSpan s_valid = RemovalStore.Notice / 2;

    private readonly AsyncLock _turn = new(scheduler);
    private readonly TimeProvider _time = scheduler.RunningClock(time);
    private long _askedAt = long.MinValue;
    private long? _announced;

    public (int Removals, long At) Now => (models.Removals, _time.GetTimestamp());

    /// <summary>Whether what was read after a moment is still valid. It waits only if a check is due.</summary>
    public ValueTask<bool> IsUnchangedAsync((int Removals, long At) since, bool isEndless, CancellationToken cancellationToken) =>
        _time.GetElapsedTime(Math.Max(since.At, Volatile.Read(ref _askedAt))) < s_valid ? new(models.Removals == since.Removals)
        : CheckAsync(since.Removals, isEndless, cancellationToken);

    private ValueTask<bool> CheckAsync(int removals, bool isEndless, CancellationToken cancellationToken) => closing.EndsAsync(
        async (called, token) => await retries.RunAsync(_ => CountAsync(called, token), isEndless, token).ConfigureAwait(false) == removals,
        _time.GetTimestamp(), cancellationToken);

    /// <summary>A check that was valid at any time since the call will do, so a slow coordinator does not starve readers.</summary>
    private async ValueTask<int> CountAsync(long called, CancellationToken token)
    {
        using var turn = await _turn.EnterAsync(token).ConfigureAwait(false);
        if (_askedAt != long.MinValue && _time.GetElapsedTime(_askedAt, called) < s_valid)
            return models.Removals;
        try
        {
            var (asked, before) = (_time.GetTimestamp(), _announced);
            _announced = (await records.RecordAsync(ISubscriptionRecords.LastRemoval, null, token).ConfigureAwait(false))?.Version;
            if (_announced != before)
                models.NoteRemoval();
            Volatile.Write(ref _askedAt, asked);
            return models.Removals;
        }
        catch (Exception e) when (e is DaybookException known ? known.Code == ErrorCode.Closed && !closing.HasBegun
            : TransientErrors.IsOutage(e))
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The reader cannot check for removed data; try again. {e.Message}", e);
        }
    }
}
