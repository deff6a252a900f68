using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>
/// Drives a build of a projection or a side effect: carries out the steps of <see cref="RunnerMachine"/>, one at a time. Its
/// <see cref="BatchSource"/> reads and stores the batches, and other threads reach it through a <see cref="RunnerStatus"/>.
/// </summary>
internal sealed class ProjectionRunner(BatchSource source)
{
    private readonly RunnerSetup _setup = source.Setup;
    private readonly RunnerStatus _status = source.Status;
    private readonly ActiveFailures _failures = source.Status.Failures;
    private ActiveFailure? _failure;
    private volatile RoundMember? _member;

    public BatchSource Source => source;

    public RunnerSetup Setup => _setup;

    /// <summary>Null where the sink is not checked for lost commits.</summary>
    public CheckpointGuard? Guard => _setup.Guard;

    public ProjectionStatus Status => _status.Current;

    public bool HasWork => source.ActivityOf(RunnerAct.Read) is not null || Guard is { IsRecheckDue: true };

    private bool MustStop => _failures.Worst?.State == ProjectionState.Stopped;

    /// <summary>A runner that is catching up or retrying writes each batch at once, and alone.</summary>
    private RoundMember? MemberNow => _setup.Machine.State == ProjectionState.Running ? _member : null;

    /// <summary>Completes with the stored checkpoint when it has reached a resolved target; fails when it cannot for now.</summary>
    public ValueTask<IProjectionCheckpoint> WaitAsync(BuildTarget target, CancellationToken cancellationToken) =>
        source.WaitAsync(target, cancellationToken);

    /// <summary>Readers have begun or ceased to see its build.</summary>
    public void Follow(ProjectionBuild build)
    {
        _setup.Build = build;
        _member?.Wake();
    }

    /// <summary>Runs until a later owner takes over, the feed ends or the token is cancelled. Call it once.</summary>
    public async Task RunAsync(Job job, CancellationToken stop)
    {
        _status.Report = new RunnerReport(source, job);
        _status.Refresh();
        using var member = _member = _setup.Pause is null ? RoundMember.Of(source) : null;
        try
        {
            await source.RunAsync(running => DriveAsync(_setup.Ending = running, stop), stop).ConfigureAwait(false);
        }
        finally
        {
            await source.EndAsync().ConfigureAwait(false);
            await _failures.Retries.EndAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Shows it as stopped, and fails the waits for it. It must not be running. Can be repeated.</summary>
    public void End()
    {
        source.Close();
        _status.End();
        Guard?.End(_status.Published);
    }

    private async Task DriveAsync(CancellationToken running, CancellationToken stop)
    {
        for (var step = RunnerMachine.First; !MustStop;)
        {
            var input = await TryAsync(step, running).ConfigureAwait(false);
            var isStopping = stop.IsCancellationRequested || _setup.Stopping.IsCancellationRequested;
            if (input is RunnerInput.Failed && (isStopping || MustStop))
                break;
            if (step.Act == RunnerAct.Start)
                source.NoteStart((input as RunnerInput.Failed)?.Error);
            step = Decide(input);
            if (step.Act != RunnerAct.Apply)
                _member?.Withdraw();
            var closedRounds = _setup.Context.Rounds?.Closed ?? 0; // read before waiters are released and can send again
            _status.Publish(step.Act);
            Guard?.Observe(input, _status.Published, closedRounds);
        }
    }

    private RunnerStep Decide(RunnerInput input)
    {
        var (machine, step) = (_setup.Machine, _setup.Machine.On(input));
        if (machine.HasRecovered)
            _failures.Clear(ActiveFailures.Runner, machine.Checkpoint.Sum.Plus(input is RunnerInput.CaughtUpTold ? 1 : 0));
        if (step.Act == RunnerAct.Wait && IsParkedAtTentativeNotice())
            return machine.On(new RunnerInput.Resumed(Skip: false));
        _failure = step.Act == RunnerAct.Wait ? _failures.Add(ActiveFailures.Runner, machine.Error!, machine.Checkpoint.Sum) : null;
        return step;
    }

    /// <summary>Whether the failed event is a notice that the projection may not know. If so, the next read leaves it out, because
    /// the redaction refolds the read model. Other consumers stay parked.</summary>
    private bool IsParkedAtTentativeNotice() =>
        _setup.Machine.ParkedAt is { } failed && _setup.Writer is not ISideEffect
        && !_setup.Audience.Handles.HasFlag(HandledRemovals.Redaction) && _setup.Audience.Probe?.Excuse(failed) == true;

    private async ValueTask<RunnerInput> TryAsync(RunnerStep step, CancellationToken stop)
    {
        var pace = step.Act is RunnerAct.Read or RunnerAct.Apply ? _setup.Pace : null;
        pace?.TurnEnded += _status.Report!.Heartbeat; // waiting in a queue that moves is not being stuck
        try
        {
            return Guard is null
                ? await PerformAsync(step, stop).ConfigureAwait(false)
                : await Guard.PerformAsync(_setup, step, PerformAsync, stop).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            return new RunnerInput.Failed(source.CauseOf(error));
        }
        finally
        {
            pace?.TurnEnded -= _status.Report!.Heartbeat;
        }
    }

    private async ValueTask<RunnerInput> PerformAsync(RunnerStep step, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        switch (step.Act)
        {
            case RunnerAct.Start:
                return await StartAsync(stop).ConfigureAwait(false);
            case RunnerAct.Read when _setup.Pause is not null:
                await source.ReleaseAsync().ConfigureAwait(false);
                await (Guard?.WaitAsync(HoldAsync, stop).AsTask() ?? HoldAsync(stop)).ConfigureAwait(false);
                return new RunnerInput.Paused(); // its sink may have lost commits
            case RunnerAct.Read when MemberNow is { } member:
                return await member.ReadAsync(stop).ConfigureAwait(false);
            case RunnerAct.Read:
                return await source.ReadAsync(stop, stop).ConfigureAwait(false);
            case RunnerAct.Apply when _setup.Pace is { } pace:
                return await pace.RunAsync(() => source.ApplyAsync(step.Until!, null, stop), stop).ConfigureAwait(false);
            case RunnerAct.Apply:
                return await source.ApplyAsync(step.Until!, MemberNow, stop).ConfigureAwait(false);
            case RunnerAct.TellCaughtUp:
                _setup.HasCaughtUp = true;
                await TellCaughtUpAsync([.. source.Partitions], stop).ConfigureAwait(false);
                return new RunnerInput.CaughtUpTold();
            default:
                return await WaitOutAsync(_failure!, stop).ConfigureAwait(false);
        }
    }

    private async ValueTask<RunnerInput> StartAsync(CancellationToken stop)
    {
        await _setup.BeforeClaim(stop).ConfigureAwait(false);
        var started = await source.StartAsync(stop).ConfigureAwait(false);
        if (_setup.Order is { } order)
            await order.LoadAsync(source.StatusOn(_setup.Site.Id), stop).ConfigureAwait(false);
        return started;
    }

    /// <summary>Ends only with an exception, as a read does when the owner is gone.</summary>
    private async Task HoldAsync(CancellationToken cancellationToken)
    {
        await _setup.Site.Journal.StoppedAsync(cancellationToken).ConfigureAwait(false);
        throw _setup.Site.Journal.Stopped!;
    }

    private async ValueTask TellCaughtUpAsync(PartitionId[] partitions, CancellationToken stop)
    {
        if (partitions.Length > 1 && _setup.Writer is IBulkClaims bulk)
        {
            await bulk.CaughtUpAsync(partitions, source.Epoch, stop).ConfigureAwait(false);
            return;
        }
        foreach (var partition in partitions)
            await _setup.Writer.CaughtUpAsync(partition, source.Epoch, stop).ConfigureAwait(false);
    }

    /// <summary>A parked runner also starts again when its sink may have lost commits.</summary>
    private async ValueTask<RunnerInput> WaitOutAsync(ActiveFailure failure, CancellationToken stop)
    {
        await source.ReleaseAsync().ConfigureAwait(false);
        var (waiting, isParked) = (_failures.WaitAsync(failure).AsTask(), failure.State == ProjectionState.Parked);
        if (isParked && Guard is not null && !await Guard.WaitAsync(waiting.WaitAsync, stop).ConfigureAwait(false))
            failure.Resumed.TrySetResult(true);
        var resumption = await waiting.ConfigureAwait(false);
        return isParked ? new RunnerInput.Resumed(resumption == Resumption.Skipped) : new RunnerInput.Paused();
    }
}
