using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// Follows the journal of a partition while another process has its lease, so that little is left to replay when the lease comes. It only
/// reads, and only what is confirmed: that is a beginning of what the takeover finds (invariants J1, J6). When it fails,
/// the takeover replays everything.
/// </summary>
/// <param name="storage">The store of the book.</param>
/// <param name="journal">Which journal.</param>
/// <param name="newRecovery">Makes an empty recovery.</param>
/// <param name="caughtUp">Called when it has reached the end for the first time.</param>
internal sealed class PartitionStandby(StoredBook storage, JournalIdentity journal, Func<PartitionRecovery> newRecovery, Action caughtUp)
{
    private const int EntriesPerRefresh = 16;

    private static readonly TimeSpan s_freeLease = TimeSpan.FromMilliseconds(20);

    private PartitionRecovery _recovery = newRecovery();
    private long _refreshes;

    /// <summary>What has read the journal; the takeover goes on with it.</summary>
    public JournalReader Reader { get; private set; } = storage.NewReader(journal.Partition);

    /// <summary>The manifest as it was read last; null when it was not.</summary>
    public CoordinationRecord? Manifest { get; private set; }

    /// <summary>Follows the journal until the lease has come. One that nobody holds comes before this begins.</summary>
    public async ValueTask<ILease> AwaitAsync(Task<ILease> lease, Scheduler scheduler, TimeProvider time)
    {
        using var leased = new CancellationTokenSource();
        await Task.WhenAny(lease, scheduler.DelayAsync(s_freeLease, time, leased.Token)).ConfigureAwait(false);
        var following = lease.IsCompleted ? Task.CompletedTask : FollowAsync(leased.Token);
        await Task.WhenAny(lease).ConfigureAwait(false);
        await scheduler.CancelAsync(leased).ConfigureAwait(false);
        await following.ConfigureAwait(false);
        return await lease.ConfigureAwait(false);
    }

    /// <summary>Replays what is left. When ledgers that were to come next have been deleted meanwhile, everything is replayed.</summary>
    /// <exception cref="DaybookException">The journal cannot be read to its end.</exception>
    public async ValueTask<PartitionState> CompleteAsync(Journal taken, HeadIndexer heads, CancellationToken cancellationToken)
    {
        var state = await RunAsync(taken, heads, cancellationToken).ConfigureAwait(false);
        if (_recovery.Next < taken.RecoveredNext)
            throw new DaybookException(ErrorCode.StoreFailed,
                $"The journal '{journal.Key}' could be read up to offset {_recovery.Next} only; it ends at {taken.RecoveredNext}.");
        try
        {
            await TakeoverPoint.TakeIfDueAsync(taken, state, heads, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code != ErrorCode.VersionMismatch)
        {
            _recovery.Warn(e);
        }
        return state;
    }

    private async ValueTask<PartitionState> RunAsync(Journal taken, HeadIndexer heads, CancellationToken cancellationToken)
    {
        if (!_recovery.CanContinueWith(taken.Manifest))
            _recovery = newRecovery();
        _recovery.Spill = heads;
        try
        {
            return await _recovery.RunAsync(taken.Reader, taken.RecoveredNext, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.NoSuchLedger or ErrorCode.Truncated)
        {
            _recovery = newRecovery();
            _recovery.Spill = heads;
            return await _recovery.RunAsync(taken.Reader, taken.RecoveredNext, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Follows the journal until it is cancelled or fails, or the owner has closed the last ledger. Never throws.</summary>
    private async Task FollowAsync(CancellationToken leased)
    {
        try
        {
            while (await ReadManifestAsync(leased).ConfigureAwait(false))
            {
                if (!_recovery.CanContinueWith(Reader.Manifest))
                    _recovery = newRecovery();
                _recovery.Refresh = RefreshAsync;
                do
                {
                    await _recovery.ContinueAsync(Reader, new JournalOffset(long.MaxValue), leased).ConfigureAwait(false);
                    caughtUp();
                }
                while (await _recovery.WaitAsync(leased).ConfigureAwait(false));
            }
        }
        catch (OperationCanceledException) when (leased.IsCancellationRequested)
        {
            // What was replayed is whole: only the reading of an entry is cancelled.
        }
        catch (Exception)
        {
            (Reader, _recovery) = (storage.NewReader(journal.Partition), newRecovery());
        }
    }

    /// <summary>Looks for the run that lets the replay drop its heads. The owner writes it a little later, so it does not look at every
    /// entry.</summary>
    private async ValueTask RefreshAsync(CancellationToken cancellationToken)
    {
        if (++_refreshes % EntriesPerRefresh == 0)
            await ReadManifestAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads how the chain goes on.</summary>
    /// <returns>False when it does not, or there is no journal yet.</returns>
    private async ValueTask<bool> ReadManifestAsync(CancellationToken cancellationToken)
    {
        Manifest = await storage.Coordinator.ReadAsync(journal.Key, cancellationToken).ConfigureAwait(false);
        return Manifest is { } record && Reader.Follow(record.Value.Span);
    }
}
