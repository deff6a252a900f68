using Daybook.Core.Partition;
using Daybook.Scheduling;
using static Daybook.Projections.RunnerErrors;

namespace Daybook.Projections;

/// <summary>
/// What other threads see of a runner and ask of it: its status, the waits for its checkpoint, and requests to retry or skip. The runner
/// publishes here after each step.
/// </summary>
internal sealed class RunnerStatus
{
    private readonly IProjectionWriter _writer;
    private readonly IEventFeed _feed;
    private readonly ProjectionRunnerContext _context;
    private readonly RunnerMachine _machine;
    private readonly CheckpointWaiters _waiters;
    private readonly Lock _lock = new();
    private Promise<bool>? _parked;
    private Task<bool> _resumed = Task.FromResult(false);
    private long _troubledSince;
    private ProjectionStatus _status;
    private volatile IProjectionCheckpoint? _passed;
    private volatile Action? _waitBegun;

    internal RunnerStatus(IProjectionWriter writer, IEventFeed feed, ProjectionRunnerContext context, RunnerMachine machine)
    {
        (_writer, _feed, _context, _machine) = (writer, feed, context, machine);
        _waiters = new CheckpointWaiters(context.Scheduler);
        _status = Snapshot();
        _troubledSince = context.Time.GetTimestamp();
    }

    /// <inheritdoc cref="IProjectionRunner.Guard"/>
    internal CheckpointGuard? Guard { get; init; }

    /// <inheritdoc cref="IProjectionRunner.Completeness"/>
    internal Completeness? Completeness { get; init; }

    /// <summary>What <see cref="PassedAsync"/> waits for instead of the checkpoint; null for the checkpoint.</summary>
    internal Func<JournalOffset>? Progress { get; init; }

    /// <summary>Set when the runner starts.</summary>
    internal RunnerReport? Report { get; set; }

    /// <summary>Whether a caller waits for a position that is not stored yet.</summary>
    internal bool IsWaitedFor => _waiters.Any;

    /// <summary>Called when <see cref="IsWaitedFor"/> may have become true.</summary>
    internal Action? WaitBegun
    {
        get => _waitBegun;
        set => _waitBegun = value;
    }

    /// <summary>The end of records that change nothing, while the stored checkpoint lies before them. It is shown, but ends no wait.
    /// </summary>
    internal IProjectionCheckpoint? Passed
    {
        get => _passed;
        set => _passed = value;
    }

    /// <summary>The status as the runner last published it.</summary>
    internal ProjectionStatus Published => _status;

    /// <summary>The published status, with what has changed since.</summary>
    internal ProjectionStatus Current
    {
        get
        {
            var (passed, status) = (_passed, Volatile.Read(ref _status));
            var overdue = IsTroubled(status.State)
                && _context.Time.GetElapsedTime(Volatile.Read(ref _troubledSince)) > _context.Options.OverdueAfter;
            var checkpoint = passed?.Sum > status.Checkpoint ? passed!.Sum : status.Checkpoint;
            status = status with { Checkpoint = Guard?.Limit(checkpoint) ?? checkpoint, Head = _feed.Head, IsOverdue = overdue };
            return Completeness?.Describe(status) ?? status;
        }
    }

    /// <summary>A batch that ends the wait has just checked the sink. A checkpoint from before the call may have been lost since.</summary>
    internal Task WaitForAsync(JournalOffset offset, CancellationToken cancellationToken)
    {
        var wait = PassedAsync(offset, cancellationToken);
        return Guard is not null && wait.IsCompletedSuccessfully ? ConfirmedAsync() : wait;

        async Task ConfirmedAsync()
        {
            await ConfirmAsync(offset, cancellationToken).ConfigureAwait(false);
            await PassedAsync(offset, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="CheckpointWaiters.WaitAsync"/>
    internal Task PassedAsync(JournalOffset offset, CancellationToken cancellationToken)
    {
        var wait = _waiters.WaitAsync(offset, cancellationToken);
        if (_waiters.Any)
            WaitBegun?.Invoke();
        return wait;
    }

    /// <summary>Returns when the sink has the record at an offset, or the runner has gone back to the sink's checkpoint.</summary>
    internal async Task ConfirmAsync(JournalOffset offset, CancellationToken cancellationToken)
    {
        if (Guard is not null && await Guard.ConfirmAsync(offset, cancellationToken).ConfigureAwait(false) is { } halted)
            throw Halted(halted, _machine.Error);
    }

    /// <summary>Sets a parked runner going.</summary>
    /// <param name="skip">The position of the event to leave out; null to try it again.</param>
    internal void Resume(JournalOffset? skip)
    {
        lock (_lock)
        {
            Unpark(skip);
            ReleaseWaiters();
        }
    }

    /// <summary>Retries if the runner is parked at truncated records.</summary>
    internal void ResumeAfterTruncation()
    {
        lock (_lock)
        {
            if (_parked is not null && _status.Code == ErrorCode.Truncated)
                Resume(null);
        }
    }

    internal void ResumeIfParked()
    {
        lock (_lock)
        {
            if (_parked is not null)
                Resume(null);
        }
    }

    internal async ValueTask<RunnerInput> ParkAsync(CancellationToken stop)
    {
        if (Guard is not null && !await Guard.WaitAsync(_resumed.WaitAsync, stop).ConfigureAwait(false))
            ResumeIfParked();
        return new RunnerInput.Resumed(await _resumed.WaitAsync(stop).ConfigureAwait(false));
    }

    internal void Publish(RunnerStep step)
    {
        var before = _status.State;
        var status = Snapshot();
        lock (_lock)
        {
            if (IsTroubled(status.State) && !IsTroubled(before))
                Volatile.Write(ref _troubledSince, _context.Time.GetTimestamp());
            if (step.Act == RunnerAct.Park)
                _resumed = (_parked = new Promise<bool>(_context.Scheduler)).Task;
            Volatile.Write(ref _status, status);
            if (step.Act != RunnerAct.Apply)
                _passed = null;
            Report?.Publish(step.Act, status);
            ReleaseWaiters();
        }
        if (before != status.State || step.Act == RunnerAct.Pause)
            _context.Logger.StateChanged(
                status.Projection.Label, status.Partition, status.State, status.Checkpoint, status.Error,
                ExceptionText.Readable(_machine.Error));
    }

    /// <summary>Completes the waits that progress has passed, and fails the others if it cannot move by itself.</summary>
    internal void ReleaseWaiters()
    {
        lock (_lock)
        {
            var checkpoint = Progress?.Invoke() ?? _status.Checkpoint;
            var isHalted = _status.State == ProjectionState.Stopped || _parked is not null;
            // A checkpoint beyond its bound counts records that the journal has lost.
            if (!isHalted || Progress is not null || checkpoint <= (CheckpointBounds.On(_feed)?.Of(_writer) ?? _feed.Head))
                _waiters.Pass(checkpoint);
            if (isHalted)
                _waiters.Halt(Halted(_status, _machine.Error));
        }
    }

    internal void End()
    {
        lock (_lock)
        {
            _parked = null;
            if (_machine.State != ProjectionState.Stopped)
                Volatile.Write(ref _status,
                    _status with { State = ProjectionState.Stopped, Error = "the host was stopped", Code = ErrorCode.Closed });
            ReleaseWaiters();
        }
    }

    private void Unpark(JournalOffset? skip)
    {
        if (_parked is null)
            throw Refused(Current, "is not parked");
        if (skip is not null && _status.ParkedAt?.Position.Offset != skip)
            throw Refused(Current, $"is not parked at an event at offset {skip}");
        Volatile.Write(ref _troubledSince, _context.Time.GetTimestamp());
        Volatile.Write(ref _status, _status with { State = ProjectionState.Starting, Error = null, Code = null, ParkedAt = null });
        Report?.Begin(RunnerAct.Start);
        _parked.TrySetResult(skip is not null);
        _parked = null;
    }

    private ProjectionStatus Snapshot() => new()
    {
        Projection = _writer.Projection,
        Partition = _feed.Partition,
        Epoch = _feed.Epoch,
        State = _machine.State,
        Checkpoint = _machine.Checkpoint.Sum,
        Head = _feed.Head,
        Error = _machine.Error is { } error ? _context.Decoder.Redact(_machine.ParkedAt, ExceptionText.Of(error)) : null,
        Code = (_machine.Error as DaybookException)?.Code,
        ParkedAt = _machine.ParkedAt,
        FailedAttempts = _machine.FailedAttempts,
        Skipped = _machine.Skipped,
    };

    private static bool IsTroubled(ProjectionState state) => state is ProjectionState.Starting or ProjectionState.Retrying;
}
