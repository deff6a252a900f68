using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>
/// Drives one build of a projection: carries out the steps of <see cref="RunnerMachine"/> in order, one at a time. Its
/// <see cref="BatchSource"/> reads and stores the batches, and other threads reach it through a <see cref="RunnerStatus"/>.
/// </summary>
internal sealed class ProjectionRunner(BatchSource source) : IProjectionRunner
{
    private readonly RunnerSetup _setup = source.Setup;
    private readonly RunnerStatus _status = source.Status;
    private readonly RunnerRetries _retries = new(source);
    private volatile RoundMember? _member;

    public CheckpointGuard? Guard => _setup.Guard;

    public Completeness? Completeness => _setup.Completeness;

    public ProjectionStatus Status => _status.Current;

    public IEnumerable<ProjectionStatus> Statuses => source.Statuses;

    public bool HasCaughtUp => _setup.HasCaughtUp;

    public bool HasWork => source.Unapplied > 0 || Guard is { IsRecheckDue: true };

    /// <summary>A runner that is catching up or retrying writes each batch at once, and alone.</summary>
    private RoundMember? MemberNow => _setup.Machine.State == ProjectionState.Running ? _member : null;

    public Task WaitForAsync(Position position, CancellationToken cancellationToken) => source.WaitForAsync(position, cancellationToken);

    public Task WaitUntilReleasedAsync(Position position, CancellationToken cancellationToken) =>
        source.WaitUntilReleasedAsync(position, cancellationToken);

    public void Resume(Position? skip)
    {
        if (skip is null && Status.State == ProjectionState.Parked)
            _retries.NoteResumed();
        source.Resume(skip);
    }

    public void ResumeAfterTruncation() => _status.ResumeAfterTruncation();

    public void Follow(ProjectionBuild build)
    {
        _setup.Build = build;
        _member?.Wake();
    }

    public async Task RunAsync(Job job, CancellationToken stop)
    {
        _status.Report = new RunnerReport(source, job.Progress);
        _status.Report.Begin(RunnerAct.Start);
        using var member = _member = RoundMember.Of(source);
        var running = source.Begin(stop);
        try
        {
            await DriveAsync(running, stop).ConfigureAwait(false);
        }
        finally
        {
            await _retries.EndAsync().ConfigureAwait(false);
            await source.EndAsync().ConfigureAwait(false);
        }
    }

    public void End()
    {
        _status.End();
        Guard?.End(_status.Published);
    }

    private async Task DriveAsync(CancellationToken running, CancellationToken stop)
    {
        for (var step = RunnerMachine.First; step.Act != RunnerAct.Stop;)
        {
            var input = await TryAsync(step, running).ConfigureAwait(false);
            if (input is RunnerInput.Failed && stop.IsCancellationRequested)
                break;
            if (step.Act == RunnerAct.Start && _setup.Build.IsCurrent)
                _setup.Context.Claims?.Tried(_setup.Writer, (input as RunnerInput.Failed)?.Error);
            step = _setup.Machine.On(input);
            if (IsParkedAtTentativeNotice())
                step = _setup.Machine.On(new RunnerInput.Resumed(Skip: false));
            if (step.Act != RunnerAct.Apply)
                _member?.Withdraw();
            var closedRounds = _setup.Context.Rounds?.Closed ?? 0; // read before waiters are released and can send again
            _status.Publish(step);
            _retries.Observe(input);
            Guard?.Observe(input, _status.Published, closedRounds);
        }
    }

    /// <summary>If so, the next read leaves the notice out.</summary>
    private bool IsParkedAtTentativeNotice()
    {
        var name = _setup.Writer.Projection.Name;
        if (_setup.Machine.ParkedAt is not { } recorded || EventAudience.In(_setup.Context, name).Probe?.Excuse(recorded) != true)
            return false;
        _setup.Context.Logger.PassedOverRedaction(name, recorded.Position, _setup.Machine.Error!.GetBaseException().GetType().Name);
        return true;
    }

    private async ValueTask<RunnerInput> TryAsync(RunnerStep step, CancellationToken stop)
    {
        var pace = step.Act is RunnerAct.Read or RunnerAct.Apply ? _setup.Pace : null;
        pace?.TurnEnded += _status.Report!.Heartbeat; // waiting in a queue that moves is not being stuck
        try
        {
            return Guard is null
                ? await PerformAsync(step, stop).ConfigureAwait(false)
                : await Guard.PerformAsync(step, PerformAsync, stop).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            return new RunnerInput.Failed(source.CauseOf(error), _setup.Random.NextDouble());
        }
        finally
        {
            pace?.TurnEnded -= _status.Report!.Heartbeat;
        }
    }

    private async ValueTask<RunnerInput> PerformAsync(RunnerStep step, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        if (step.Act is RunnerAct.Pause or RunnerAct.Park)
            await source.ReleaseAsync().ConfigureAwait(false);
        switch (step.Act)
        {
            case RunnerAct.Start:
                return await source.StartAsync(stop).ConfigureAwait(false);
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
                foreach (var partition in source.Partitions)
                    await _setup.Writer.CaughtUpAsync(partition, source.Epoch, stop).ConfigureAwait(false);
                return new RunnerInput.CaughtUpTold();
            case RunnerAct.Pause:
                await _setup.Context.Scheduler.DelayAsync(step.Pause, _setup.Context.Time, stop).ConfigureAwait(false);
                return new RunnerInput.Paused();
            default:
                return await _retries.ParkAsync(stop).ConfigureAwait(false);
        }
    }
}
