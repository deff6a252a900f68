using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Reactions;

namespace Daybook.Projections;

/// <summary>
/// Drives one projection on one partition: carries out the steps of <see cref="RunnerMachine"/> in order, one at a time. It gets its
/// batches from a <see cref="RunnerReader"/>, and other threads reach it through a <see cref="RunnerStatus"/>.
/// </summary>
internal sealed class ProjectionRunner : IProjectionRunner
{
    private readonly IProjectionWriter _writer;
    private readonly ProjectionPace? _pace;
    private readonly IEventFeed _feed;
    private readonly ProjectionRunnerContext _context;
    private readonly RunnerMachine _machine;
    private readonly Random _random;
    private readonly ReactionWindow? _window;
    private readonly RunnerReader _reader;
    private readonly RunnerStatus _status;
    private readonly SinkClaims? _claims;
    private readonly CheckpointBounds? _bounds;
    private volatile bool _caughtUp;
    private JournalOffset _applied;

    /// <param name="build">What it runs.</param>
    /// <param name="feed">The feed of the partition, which it reads unless the build replaces it.</param>
    /// <param name="tail">Its place in what others read of the same feed; null when it reads alone.</param>
    /// <param name="context">What it shares with other runners.</param>
    /// <param name="random">Spreads its pauses.</param>
    /// <param name="guard">See <see cref="Guard"/>.</param>
    /// <param name="completeness">See <see cref="Completeness"/>.</param>
    internal ProjectionRunner(ProjectionBuild build, IEventFeed feed, TailReader? tail, ProjectionRunnerContext context, Random random,
        CheckpointGuard? guard = null, Completeness? completeness = null)
    {
        if (build.Writer is ISideEffectWriter effects)
            context = context with { Options = context.Options.InBatchesOf(effects.BatchRecords) };
        _bounds = CheckpointBounds.On(feed);
        feed = build.Feed?.Invoke(feed) ?? feed;
        (_writer, _pace, _feed, _context, _random) = (build.Writer, build.Pace, feed, context, random);
        (Guard, Completeness, _claims) = (guard, completeness, build.IsCurrent ? context.Claims : null);
        _machine = new RunnerMachine(_writer.Projection, feed.Partition, context.Options);
        _window = (_writer as ReactionWriter)?.WindowOn(feed, context, random, ReleaseWaiters);
        _reader = new RunnerReader(_writer, feed, tail, context, _machine, () => PaceNow) { Guard = guard, Completeness = completeness };
        _status = new RunnerStatus(_writer, feed, context, _machine, _window) { Guard = guard, Completeness = completeness };
    }

    public CheckpointGuard? Guard { get; }

    public Completeness? Completeness { get; }

    private ProjectionPace? PaceNow => _caughtUp ? null : _pace;

    public ProjectionStatus Status => _status.Current;

    public IEnumerable<ProjectionStatus> Statuses => [Status];

    public bool HasCaughtUp => _caughtUp;

    public Task WaitForAsync(Position position, CancellationToken cancellationToken) =>
        _status.WaitForAsync(position.Offset, cancellationToken);

    public void Resume(Position? skip) => _status.Resume(skip?.Offset);

    public void ResumeAfterTruncation() => _status.ResumeAfterTruncation();

    public async Task RunAsync(CancellationToken stop)
    {
        AmbientTenant.LeaveAll();
        await _context.Scheduler.YieldAsync().ConfigureAwait(false);
        var step = RunnerMachine.First;
        while (step.Act != RunnerAct.Stop)
        {
            RunnerInput input;
            try
            {
                input = Guard is null
                    ? await PerformAsync(step, stop).ConfigureAwait(false)
                    : await Guard.PerformAsync(step, PerformAsync, stop).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                break;
            }
            catch (Exception error)
            {
                input = _status.Retried is { IsSkipped: true } skipped && !skipped.IsPassedBy(error)
                    ? new RunnerInput.Resumed(Skip: true)
                    : new RunnerInput.Failed(error, _random.NextDouble());
            }
            if (step.Act == RunnerAct.Start)
                _claims?.Tried(_writer, (input as RunnerInput.Failed)?.Error);
            step = _machine.On(input);
            _status.Publish(step);
            Guard?.Observe(input, _status.Published);
        }
        if (_window is not null)
            await _window.DisposeAsync().ConfigureAwait(false);
        await _reader.EndAsync().ConfigureAwait(false);
        if (_writer is ISideEffectWriter effects)
            await effects.EndAsync(_feed.Partition, _feed.Epoch).ConfigureAwait(false);
        _status.End();
        Guard?.End(_status.Published);
    }

    private async ValueTask<RunnerInput> PerformAsync(RunnerStep step, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        switch (step.Act)
        {
            case RunnerAct.Start:
                _reader.Reset();
                _applied = await StartAsync(stop).ConfigureAwait(false);
                var lostFrom = _bounds is null ? null : await _bounds.CheckAsync(_writer, _applied, stop).ConfigureAwait(false);
                if (lostFrom is null && _feed is PartitionFeed { Recover: { } recover })
                    _applied = await recover(_writer, _applied, stop).ConfigureAwait(false);
                var head = lostFrom ?? _feed.Head;
                if (_applied > head)
                    await _writer.DisownAsync(_feed.Partition, _feed.Epoch, head, stop).ConfigureAwait(false);
                if (Completeness is not null)
                    await Completeness.LoadAsync(_applied, stop).ConfigureAwait(false);
                return new RunnerInput.Started(_applied, head, await _writer.SkippedAsync(_feed.Partition, stop).ConfigureAwait(false));
            case RunnerAct.Read:
                return await _reader.ReadAsync(step.Offset, stop).ConfigureAwait(false);
            case RunnerAct.Apply:
                return await ApplyAsync(step.Offset, stop).ConfigureAwait(false);
            case RunnerAct.TellCaughtUp:
                _caughtUp = true;
                await _writer.CaughtUpAsync(_feed.Partition, _feed.Epoch, stop).ConfigureAwait(false);
                return new RunnerInput.CaughtUpTold();
            case RunnerAct.Pause when _status.Retried is { } retried:
                return await retried.WaitAsync(step.Pause, stop).ConfigureAwait(false)
                    ? new RunnerInput.Resumed(Skip: true)
                    : new RunnerInput.Paused();
            case RunnerAct.Pause:
                await _context.Scheduler.DelayAsync(step.Pause, _context.Time, stop).ConfigureAwait(false);
                return new RunnerInput.Paused();
            default:
                return await _status.ParkAsync(stop).ConfigureAwait(false);
        }
    }

    private ValueTask<JournalOffset> StartAsync(CancellationToken stop) => _writer is ISideEffectWriter effects
        ? _window?.StartAsync(stop) ?? effects.StartAsync(_feed, stop)
        : _writer.StartAsync(_feed.Partition, _feed.Epoch, stop);

    private async ValueTask<RunnerInput> ApplyAsync(JournalOffset limit, CancellationToken stop)
    {
        var read = _reader.Last;
        var batch = new ProjectionBatch(_feed.Partition, _feed.Epoch, _applied, limit, BatchDecoder.Before(read.Events, limit));
        if (read.Skipped.Count > 0)
            batch = batch with { Skipped = read.Skipped.FindAll(e => e.Position.Offset < limit) };
        if (PaceNow is { } pace)
            _applied = await pace.RunAsync(() => ApplyAsync(batch, stop), stop).ConfigureAwait(false);
        else
            _applied = await ApplyAsync(batch, stop).ConfigureAwait(false);
        return new RunnerInput.Applied();
    }

    private async Task<JournalOffset> ApplyAsync(ProjectionBatch batch, CancellationToken stop)
    {
        using var activity = _writer is ISideEffectWriter ? null : BookTelemetry.Project(_writer.Projection, batch);
        if (_window is null)
            await _writer.ApplyAsync(batch, stop).ConfigureAwait(false);
        else
            await _window.AddAsync(batch, stop).ConfigureAwait(false);
        return batch.Next;
    }

    private void ReleaseWaiters() => _status.ReleaseWaiters();
}
