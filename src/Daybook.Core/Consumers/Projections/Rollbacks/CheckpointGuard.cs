using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Keeps one runner from trusting a checkpoint that its sink has lost. Any thread can request a recheck. The next start or batch that
/// succeeds answers it, because both compare the checkpoint with the sink's. An idle runner is interrupted so that it starts again.
/// </summary>
/// <param name="sink">The sink; null if it can be checked only by starting again.</param>
/// <param name="writer">What the runner writes.</param>
/// <param name="feed">What it reads.</param>
/// <param name="keys">The stored checkpoints whose sum is the runner's. An ordered build has one for each partition.</param>
/// <param name="scheduler">Runs those who wait.</param>
/// <param name="rolledBack">Gets the old and the new checkpoint after the runner has gone back.</param>
internal sealed class CheckpointGuard(
    IRollbackAwareSink? sink, IProjectionWriter writer, IEventFeed feed, IReadOnlyList<CheckpointKey> keys, Scheduler scheduler,
    Action<JournalOffset, JournalOffset> rolledBack)
{
    private readonly Lock _lock = new();
    private readonly Scheduler _scheduler = scheduler;
    private readonly SharedRequest<JournalOffset?> _stored = new((_, token) => TryReadAsync(sink, keys, token), scheduler);
    private readonly List<Promise<ProjectionStatus?>> _taken = [];
    private Promise<ProjectionStatus?>? _requested;
    private CancellationTokenSource? _idle;
    private ProjectionStatus? _ended;
    private JournalOffset _checkpoint;
    private JournalOffset _highest;
    private JournalOffset? _found;
    private long _appliedIn; // the closed rounds at the end of the last batch; 0 while the checkpoint is in doubt
    private int _rollbacks;

    public IReadOnlyList<CheckpointKey> Keys { get; } = keys;

    /// <summary>How often the runner has gone back.</summary>
    public int Rollbacks => Volatile.Read(ref _rollbacks);

    /// <summary>Whether a recheck was requested that the runner has not begun.</summary>
    public bool IsRecheckDue => Volatile.Read(ref _requested) is not null;

    /// <summary>The runner's checkpoint, or the sink's if that was found to be lower.</summary>
    public JournalOffset Checkpoint
    {
        get
        {
            lock (_lock)
                return Limit(_checkpoint);
        }
    }

    /// <summary>The highest checkpoint that the runner has had.</summary>
    public JournalOffset Highest
    {
        get
        {
            lock (_lock)
                return _highest;
        }
    }

    /// <summary>Lowers a checkpoint to the sink's, while a loss is known that the runner has not seen yet.</summary>
    public JournalOffset Limit(JournalOffset checkpoint)
    {
        lock (_lock)
            return _found is { } found && found < checkpoint ? found : checkpoint;
    }

    /// <summary>Whether a batch has found the record at an offset in the sink, later than a reading of the closed rounds.</summary>
    public bool HasConfirmed(JournalOffset offset, long sinceRound)
    {
        lock (_lock)
            return _appliedIn > sinceRound && offset < _checkpoint;
    }

    /// <summary>Returns when the sink has the record at an offset, or the runner has compared its checkpoint with the sink's.</summary>
    /// <returns>Null, or the status of a runner that halted first.</returns>
    public async Task<ProjectionStatus?> ConfirmAsync(JournalOffset offset, CancellationToken cancellationToken)
    {
        var stored = await _stored.AskAsync([], cancellationToken).ConfigureAwait(false); // an earlier query may have missed a loss
        return stored > offset ? null : await RecheckAsync(stored).WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Has the runner compare its checkpoint with the sink's. Never fails.</summary>
    /// <param name="found">The sink's checkpoint; null if it is not known.</param>
    /// <returns>Null, or the status of a runner that halted first.</returns>
    public Task<ProjectionStatus?> RecheckAsync(JournalOffset? found)
    {
        CancellationTokenSource? idle;
        Task<ProjectionStatus?> answer;
        lock (_lock)
        {
            if (_ended is not null)
                return Task.FromResult<ProjectionStatus?>(_ended);
            answer = (_requested ??= new(_scheduler)).Task;
            (_found, _appliedIn, idle, _idle) = (found ?? _found, 0, _idle, null);
        }
        if (idle is not null)
            _scheduler.Interrupt(idle);
        return answer;
    }

    /// <summary>The same, without waiting for the result.</summary>
    [Unsupervised("The runner's job does the work.")]
    public void Recheck(JournalOffset? found) => _ = RecheckAsync(found);

    /// <summary>Runs a wait of the runner until it ends or a recheck is requested.</summary>
    /// <returns>False if the runner must start again.</returns>
    public async ValueTask<bool> WaitAsync(Func<CancellationToken, Task> wait, CancellationToken stop)
    {
        using var idle = CancellationTokenSource.CreateLinkedTokenSource(stop);
        lock (_lock)
        {
            if (_requested is not null)
                return false;
            _idle = idle;
        }
        try
        {
            await wait(idle.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (idle.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            return false;
        }
        finally
        {
            lock (_lock)
                _idle = null;
        }
    }

    /// <summary>Performs a step of the runner. A sink that has lost the claim rejects a write as stale, just as it does for an owner that
    /// was overtaken. Claiming again tells the two apart.</summary>
    public async ValueTask<RunnerInput> PerformAsync(
        RunnerSetup setup, RunnerStep step, Func<RunnerStep, CancellationToken, ValueTask<RunnerInput>> perform, CancellationToken stop)
    {
        if (step.Act is RunnerAct.Start or RunnerAct.Apply)
            TakeRequest();
        try
        {
            return await perform(step, stop).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.StaleEpoch && step.Act is RunnerAct.Apply or RunnerAct.TellCaughtUp)
        {
            await setup.BeforeClaim(stop).ConfigureAwait(false);
            await writer.StartAsync(Keys[0].Partition, setup.ClaimOn(feed), stop).ConfigureAwait(false);
            throw new DaybookException(ErrorCode.VersionMismatch,
                $"The sink has lost the claim of projection {writer.Projection} on partition {feed.Partition}.", e);
        }
    }

    /// <summary>Answers rechecks. Call it after the runner has published the status that follows from an input.</summary>
    public void Observe(RunnerInput input, ProjectionStatus status, long closedRounds)
    {
        var (before, isCompared) = (_checkpoint, input is RunnerInput.Started or RunnerInput.Applied);
        var lowest = input is RunnerInput.Started ? Limit(status.Checkpoint) : status.Checkpoint; // a start may refill what was lost
        lock (_lock)
        {
            (_checkpoint, _found) = (status.Checkpoint, isCompared && _requested is null ? null : _found);
            if (isCompared || input is RunnerInput.Failed)
                _appliedIn = input is RunnerInput.Applied && _checkpoint > before && _requested is null ? closedRounds : 0;
            _highest = _checkpoint > _highest ? _checkpoint : _highest;
        }
        if (lowest < before)
        {
            Interlocked.Increment(ref _rollbacks);
            rolledBack(before, lowest);
        }
        if (isCompared || status.State == ProjectionState.Parked)
            Answer(isCompared ? null : status);
    }

    /// <summary>The runner has ended, and answers no more rechecks.</summary>
    public void End(ProjectionStatus status)
    {
        lock (_lock)
            _ended = status;
        TakeRequest();
        Answer(status);
    }

    /// <returns>The sum of the stored checkpoints; null if the sink cannot tell.</returns>
    private static async Task<JournalOffset?> TryReadAsync(
        IRollbackAwareSink? sink, IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken)
    {
        try
        {
            return sink is not null && await sink.ReadCheckpointsAsync(keys, cancellationToken).ConfigureAwait(false) is { } stored
                ? new JournalOffset(stored.Sum(offset => offset.Value))
                : null;
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return null; // the runner meets the same failure, and reports it
        }
    }

    private void TakeRequest()
    {
        lock (_lock)
        {
            if (_requested is not null)
                _taken.Add(_requested);
            _requested = null;
        }
    }

    private void Answer(ProjectionStatus? halted)
    {
        foreach (var request in _taken)
            request.TrySetResult(halted);
        _taken.Clear();
    }
}
