using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>
/// Tells the readers of a process about removals in other processes. A removal is announced a while before it ends, so a check for
/// announcements stays valid for a part of that time. Thread-safe.
/// </summary>
internal sealed class RemovalCheck(CurrentModel models, IFeedSource feeds, Retries retries, Scheduler scheduler, TimeProvider time)
{
    private static readonly TimeSpan s_valid = RemovalStore.Notice / 2;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2), s_unchecked = TimeSpan.FromSeconds(30);

    private readonly AsyncLock _turn = new(scheduler);
    private readonly TimeProvider _time = scheduler.RunningClock(time);
    private long _askedAt = long.MinValue;
    private long _failedAt = long.MinValue;
    private long? _announced;

    /// <summary>Changes with each removal that this process knows of.</summary>
    public int Count => models.Removals;

    public long Now => _time.GetTimestamp();

    /// <summary>Brings <see cref="Count"/> up to date for a read that began at a timestamp. It waits only if a check is due.</summary>
    public ValueTask<int> CountAsync(long begun, ReadKind kind, CancellationToken cancellationToken) =>
        _time.GetElapsedTime(Math.Max(begun, Volatile.Read(ref _askedAt))) < s_valid ? new(Count)
        : kind == ReadKind.Stream ? TryCheckAsync(cancellationToken)
        : CheckAsync(kind == ReadKind.Endless, cancellationToken);

    /// <summary>After a failure, readers of one stream go without checks for a while, so that not every event waits.</summary>
    private async ValueTask<int> TryCheckAsync(CancellationToken cancellationToken)
    {
        var failed = Volatile.Read(ref _failedAt);
        if (failed > Volatile.Read(ref _askedAt) && _time.GetElapsedTime(failed) < s_unchecked)
            return Count;
        using var late = new CancellationTokenSource(s_patience, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        Task check = CheckAsync(isEndless: false, either.Token).AsTask();
        await check.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (!check.IsCompletedSuccessfully)
            Volatile.Write(ref _failedAt, Now);
        return Count;
    }

    private ValueTask<int> CheckAsync(bool isEndless, CancellationToken cancellationToken) => feeds.Closing.EndsAsync(
        (called, token) => retries.RunAsync(_ => AskAsync(called, token), isEndless, token), Now, cancellationToken);

    /// <summary>A check that was valid at any time since the call will do, so a slow coordinator does not starve readers.</summary>
    private async ValueTask<int> AskAsync(long called, CancellationToken token)
    {
        using var turn = await _turn.EnterAsync(token).ConfigureAwait(false);
        if (_askedAt != long.MinValue && _time.GetElapsedTime(_askedAt, called) < s_valid)
            return models.Removals;
        try
        {
            var (asked, before) = (_time.GetTimestamp(), _announced);
            _announced = await feeds.LastRemovalAsync(token).ConfigureAwait(false);
            if (_announced != before)
                models.NoteRemoval();
            Volatile.Write(ref _askedAt, asked);
            return models.Removals;
        }
        catch (Exception e) when (e is DaybookException known ? known.Code == ErrorCode.Closed && !feeds.Closing.HasBegun
            : TransientErrors.IsOutage(e))
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The reader cannot check for removed data; try again. {e.Message}", e);
        }
    }
}
