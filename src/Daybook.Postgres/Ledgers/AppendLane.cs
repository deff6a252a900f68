using Daybook.Scheduling;

namespace Daybook.Postgres.Ledgers;

/// <summary>
/// One order of appends across ledgers. One group is in flight while the next one gathers, and a group commits whole or not at all, so the
/// database always holds a prefix of what was accepted. The first group that fails ends the lane and all of its writers. Thread-safe.
/// </summary>
/// <param name="committer">Writes a group.</param>
/// <param name="scheduler">Runs the commits.</param>
/// <param name="linger">How long deferred appends wait for one that starts a commit.</param>
[Unsupervised("The commit path: each append gets its result or error.")]
internal sealed class AppendLane(GroupCommitter committer, Scheduler scheduler, TimeSpan linger)
{
    private readonly Lock _lock = new();
    private readonly Queue<PendingAppend> _waiting = [];
    private readonly AppendGroup _group = new();
    private PostgresLedgerWriter[] _losers = [];
    private volatile DaybookException? _failure;
    private bool _isCommitting;
    private bool _isDue;

    /// <summary>Why the lane has ended; null while it works.</summary>
    public DaybookException? Failure => _failure;

    /// <summary>Whether the lane has ended, and no user of its writers can still act on an append that was accepted and then lost. Such a
    /// user may send a commit that was never recorded, and a writer of the next lane would make its effect durable.</summary>
    public bool CanBeReplaced => _failure is not null && Array.TrueForAll(_losers, writer => writer.IsReleased);

    /// <summary>Gives an append its place in the order, unless the lane has ended.</summary>
    public bool TryAccept(PendingAppend append, bool isDeferred)
    {
        lock (_lock)
        {
            if (_failure is not null)
                return false;
            _waiting.Enqueue(append);
            if (isDeferred && !_isCommitting && _waiting.Count == 1)
                _ = LingerAsync(append);
        }
        if (!isDeferred)
            Flush();
        return true;
    }

    /// <summary>Commits all waiting appends, at once or after the group in flight.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            _isDue = _waiting.Count > 0;
            if (_isCommitting || !_isDue)
                return;
            _isCommitting = true;
        }
        _ = CommitAsync();
    }

    /// <summary>Uses the system's clock, because the stopped clock of a test must not keep an entry from being written.</summary>
    private async Task LingerAsync(PendingAppend oldest)
    {
        await scheduler.DelayAsync(linger, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_lock)
        {
            if (!_waiting.TryPeek(out var first) || first != oldest)
                return;
        }
        Flush();
    }

    private async Task CommitAsync()
    {
        await scheduler.YieldAsync().ConfigureAwait(false);
        while (TryFillGroup())
        {
            if (await committer.CommitAsync(_group).ConfigureAwait(false) is { } failure)
            {
                End(failure);
                return;
            }
            _group.Acknowledge();
        }
    }

    private bool TryFillGroup()
    {
        lock (_lock)
        {
            if (_isDue)
                _group.Fill(_waiting);
            else if (_waiting.TryPeek(out var deferred))
                _ = LingerAsync(deferred);
            _isDue &= _waiting.Count > 0;
            return _isCommitting = _group.Appends.Count > 0;
        }
    }

    private void End(DaybookException failure)
    {
        PendingAppend[] lost;
        lock (_lock)
        {
            lost = [.. _group.Appends, .. _waiting];
            _losers = [.. lost.Select(append => append.Writer).Distinct()];
            _failure = failure;
            _waiting.Clear();
            _group.Clear();
        }
        foreach (var append in lost)
            append.TrySetException(append.Writer.EndedByOthers() ?? failure);
    }
}
