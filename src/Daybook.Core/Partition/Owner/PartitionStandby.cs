using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// Follows the journal of a partition while another process has its lease or the whole book, so that little is left to replay when the
/// lease comes. It retries after a failure.
/// </summary>
/// <param name="follower">Replays the journal.</param>
/// <param name="scheduler">Runs what waits.</param>
/// <param name="time">The clock.</param>
internal sealed class PartitionStandby(JournalFollower follower, Scheduler scheduler, TimeProvider time)
{
    private const int WaitsPerManifest = 16;

    private static readonly TimeSpan s_freeLease = TimeSpan.FromMilliseconds(20);
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(30));

    private int _setbacks;

    public JournalFollower Follower => follower;

    /// <summary>Called whenever it has replayed all that it can.</summary>
    public Action? CaughtUp { get; init; }

    /// <summary>Receives each failure.</summary>
    public Action<Exception>? Failed { get; init; }

    /// <summary>Follows the journal until the lease has come. One that nobody holds comes before this begins.</summary>
    public async ValueTask<ILease> AwaitAsync(Task<ILease> lease)
    {
        using var leased = new CancellationTokenSource();
        await Task.WhenAny(lease, scheduler.DelayAsync(s_freeLease, time, leased.Token)).ConfigureAwait(false);
        await FollowUntilAsync(lease, pace: null, leased).ConfigureAwait(false);
        return await lease.ConfigureAwait(false);
    }

    /// <summary>Follows the journal until the wait for the book has ended. That may take months and end with a failover, so the takeover
    /// trusts nothing of it unchecked. Never throws.</summary>
    public async ValueTask AwaitBookAsync(Task acquiring, StandbyPace pace)
    {
        using var acquired = new CancellationTokenSource();
        await FollowUntilAsync(acquiring, pace, acquired).ConfigureAwait(false);
        follower.Doubt();
    }

    /// <summary>Replays what is left.</summary>
    /// <exception cref="DaybookException">The journal cannot be read to its end.</exception>
    public async ValueTask<PartitionState> CompleteAsync(Journal taken, HeadIndexer heads, CancellationToken cancellationToken)
    {
        var state = await follower.FinishAsync(taken, heads, cancellationToken).ConfigureAwait(false);
        if (follower.Recovery.Next is var next && next < taken.RecoveredNext)
            throw new DaybookException(ErrorCode.StoreFailed,
                $"The journal '{follower.Key}' could be read up to offset {next} only; it ends at {taken.RecoveredNext}.");
        try
        {
            await TakeoverPoint.TakeIfDueAsync(taken, state, heads, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code != ErrorCode.VersionMismatch)
        {
            follower.Recovery.Warn(e);
        }
        return state;
    }

    private async ValueTask FollowUntilAsync(Task end, StandbyPace? pace, CancellationTokenSource ended)
    {
        var following = end.IsCompleted ? Task.CompletedTask : FollowAsync(pace, ended.Token);
        await Task.WhenAny(end).ConfigureAwait(false);
        await scheduler.CancelAsync(ended).ConfigureAwait(false);
        await following.ConfigureAwait(false);
    }

    /// <summary>Never throws. What was replayed stays whole, because only the reading of an entry is cancelled.</summary>
    private async Task FollowAsync(StandbyPace? pace, CancellationToken ended)
    {
        while (!ended.IsCancellationRequested)
        {
            try
            {
                var advances = await follower.ReadManifestAsync(ended).ConfigureAwait(false)
                    && await FollowManifestAsync(pace, ended).ConfigureAwait(false);
                _setbacks = advances ? 0 : _setbacks + 1;
            }
            catch (OperationCanceledException) when (ended.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                Fail(e);
            }
            if (_setbacks > 0)
                await scheduler.DelayAsync(s_backoff.After(_setbacks), time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Follows the journal until its manifest should be read again.</summary>
    /// <returns>False if it got nowhere: the ledger has ended, or the owner must flush its heads first.</returns>
    private async ValueTask<bool> FollowManifestAsync(StandbyPace? pace, CancellationToken ended)
    {
        var (recovery, before, waits) = (follower.Recovery, follower.Recovery.Next, 0);
        do
        {
            using (pace is null ? null : await pace.EnterAsync(ended).ConfigureAwait(false))
                await follower.CatchUpAsync(ended).ConfigureAwait(false);
            CaughtUp?.Invoke();
            if (recovery.IsFull || !await WaitAsync().ConfigureAwait(false))
                return recovery.Next > before;
            _setbacks = 0;
        }
        while (++waits < WaitsPerManifest && !recovery.IsFlushDue);
        return true;

        ValueTask<bool> WaitAsync() => pace is null ? recovery.WaitAsync(ended) : pace.WaitAsync(recovery, ended);
    }

    /// <summary>A ledger is missing when it was replaced, or was empty at another process's takeover. That spoils no replay.</summary>
    private void Fail(Exception failure)
    {
        _setbacks++;
        follower.Doubt();
        if (failure is not DaybookException error || !(error.IsTransient || error.Code == ErrorCode.NoSuchLedger))
            follower.Discard();
        Failed?.Invoke(failure);
    }
}
