using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>
/// Drives one atomic projection for the whole book, as long as the lead partition is owned here. It carries out the steps of the same
/// <see cref="RunnerMachine"/> as any projection, with the sum of all offsets as the checkpoint. A batch ends only between transactions.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The run disposes its reader when it ends.")]
internal sealed class AtomicRunner : IProjectionRunner
{
    private readonly ProjectionBuild _build;
    private readonly IAtomicWriter _writer;
    private readonly PartitionFeed _lead;
    private readonly AtomicSource _source;
    private readonly ProjectionRunnerContext _context;
    private readonly Random _random;
    private readonly BuildLimit? _limit;
    private readonly AtomicHeads _heads;
    private readonly RunnerMachine _machine;
    private readonly RunnerStatus _whole;
    private readonly AtomicStatus _status;
    private readonly HashSet<(StreamId, StreamVersion)> _skips = [];
    private volatile AtomicReader? _reader;
    private volatile bool _caughtUp;
    private MergedBatch? _batch;

    internal AtomicRunner(ProjectionBuild build, PartitionFeed lead, AtomicSource source, ProjectionRunnerContext context, Random random,
        CheckpointGuard? guard, Completeness? completeness)
    {
        (_build, _writer, _lead, _source, _context, _random) = (build, (IAtomicWriter)build.Writer, lead, source, context, random);
        (Guard, Completeness) = (guard, completeness);
        _limit = build.Feed is null ? null : new BuildLimit(build.Feed, source.Partitions, lead.Epoch);
        _heads = new AtomicHeads(source, _limit);
        _machine = new RunnerMachine(_writer.Projection, lead.Partition, context.Options) { Before = CutBefore };
        _whole = new RunnerStatus(_writer, lead, context, _machine, null)
        {
            Guard = guard, Completeness = completeness, Progress = () => _status!.Changes,
        };
        _status = new AtomicStatus(_whole, source, _heads, context);
    }

    public CheckpointGuard? Guard { get; }

    public Completeness? Completeness { get; }

    public ProjectionStatus Status => _whole.Current;

    public IEnumerable<ProjectionStatus> Statuses => _status.OfPartitions(_limit is null ? _reader?.Stall : null);

    public bool HasCaughtUp => _caughtUp;

    public Task WaitForAsync(Position position, CancellationToken cancellationToken) =>
        _status.WaitAsync(at => at.Covers(position), cancellationToken);

    public Task WaitUntilReleasedAsync(Position position, CancellationToken cancellationToken) =>
        _status.WaitAsync(at => at.Releases(position), cancellationToken);

    public void Resume(Position? skip) => _status.Resume(skip);

    public void ResumeAfterTruncation() => _whole.ResumeAfterTruncation();

    public async Task RunAsync(CancellationToken stop)
    {
        AmbientTenant.LeaveAll();
        await _context.Scheduler.YieldAsync().ConfigureAwait(false);
        using var owning = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var watching = WatchAsync(owning);
        for (var step = RunnerMachine.First; step.Act != RunnerAct.Stop;)
        {
            var input = await TryAsync(step, owning.Token).ConfigureAwait(false);
            if (input is RunnerInput.Failed && stop.IsCancellationRequested)
                break;
            if (step.Act == RunnerAct.Start && _build.IsCurrent)
                _context.Claims?.Tried(_writer, (input as RunnerInput.Failed)?.Error);
            step = _machine.On(input);
            _whole.Publish(step);
            Guard?.Observe(input, _whole.Published);
        }
        await _context.Scheduler.CancelAsync(owning).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await CloseReaderAsync().ConfigureAwait(false);
        _whole.End();
        Guard?.End(_whole.Published);
    }

    /// <summary>The merge follows the journals from owner to owner, so it would not notice that the lead partition has left.</summary>
    private async Task WatchAsync(CancellationTokenSource owning)
    {
        await _lead.StoppedAsync(owning.Token).ConfigureAwait(false);
        await _context.Scheduler.CancelAsync(owning).ConfigureAwait(false);
    }

    private async ValueTask<RunnerInput> TryAsync(RunnerStep step, CancellationToken owning)
    {
        try
        {
            return Guard is null
                ? await PerformAsync(step, owning).ConfigureAwait(false)
                : await Guard.PerformAsync(step, PerformAsync, owning).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            return new RunnerInput.Failed(_lead.Stopped ?? error, _random.NextDouble());
        }
    }

    private async ValueTask<RunnerInput> PerformAsync(RunnerStep step, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        switch (step.Act)
        {
            case RunnerAct.Start:
                return await StartAsync(stop).ConfigureAwait(false);
            case RunnerAct.Read:
                return await ReadAsync(stop).ConfigureAwait(false);
            case RunnerAct.Apply when _build.Pace is { } pace && !_caughtUp:
                return await pace.RunAsync(() => ApplyAsync(stop), stop).ConfigureAwait(false);
            case RunnerAct.Apply:
                return await ApplyAsync(stop).ConfigureAwait(false);
            case RunnerAct.TellCaughtUp:
                _caughtUp = true;
                foreach (var partition in _source.Partitions)
                    await _writer.CaughtUpAsync(partition, _lead.Epoch, stop).ConfigureAwait(false);
                return new RunnerInput.CaughtUpTold();
            case RunnerAct.Pause:
                await _context.Scheduler.DelayAsync(step.Pause, _context.Time, stop).ConfigureAwait(false);
                return new RunnerInput.Paused();
            default:
                // The machine would forget a skip once the sum has passed the event's offset.
                if (await _whole.ParkAsync(stop).ConfigureAwait(false) is RunnerInput.Resumed { Skip: true } && _machine.ParkedAt is { } at)
                    _skips.Add((at.Stream, at.Version));
                return new RunnerInput.Resumed(Skip: false);
        }
    }

    private async ValueTask<RunnerInput> StartAsync(CancellationToken stop)
    {
        await CloseReaderAsync().ConfigureAwait(false);
        var claim = new AtomicClaim(_writer, _lead, _source, _heads);
        var (at, skipped) = await claim.ClaimAsync(stop).ConfigureAwait(false);
        _status.Checkpoint = at;
        var ranges = EventAudience.In(_context, _writer.Projection.Name).Ranges;
        var merge = await claim.OpenAsync(at, _limit, ranges, Completeness, stop).ConfigureAwait(false);
        _reader = new AtomicReader(merge, _writer.Projection.Name, _heads, [.. _skips], _context);
        return new RunnerInput.Started(at.Sum, at.Sum.Plus(_heads.AreReachedBy(at) ? 0 : 1), skipped);
    }

    private async ValueTask<RunnerInput> ReadAsync(CancellationToken stop)
    {
        if (Guard is null)
            await TakeAsync(stop).ConfigureAwait(false);
        else if (!await Guard.WaitAsync(TakeAsync, stop).ConfigureAwait(false))
            return new RunnerInput.Paused();
        var next = _batch!.Next;
        // Records of a later owner must not get into the read model before that owner has checked the checkpoint.
        if (next[_lead.Partition] > _lead.Head)
            await _lead.WaitForRecordAsync(next[_lead.Partition].Plus(-1), stop).ConfigureAwait(false);
        if (_lead.Stopped is { } stopped)
            throw stopped;
        var isAtEnd = await IsAtEndAsync(next, stop).ConfigureAwait(false);
        return new RunnerInput.BatchRead(next.Sum, next.Sum.Plus(isAtEnd ? 0 : 1), _batch.Decoded.Poison);
    }

    private async Task TakeAsync(CancellationToken stop) => _batch = await _reader!.ReadAsync(stop).ConfigureAwait(false);

    /// <summary>The journals may have grown much during a long catch-up.</summary>
    private async ValueTask<bool> IsAtEndAsync(AtomicCheckpoint next, CancellationToken stop)
    {
        if (_machine.State == ProjectionState.Running)
            return true;
        if (!_heads.AreReachedBy(next))
            return false;
        await _heads.MeasureAsync(stop).ConfigureAwait(false);
        return _heads.Behind(next) < _context.Options.BatchRecords;
    }

    private async Task<RunnerInput> ApplyAsync(CancellationToken stop)
    {
        var (_, decoded, next) = _batch!;
        if (_batch.LacksEvents)
            await AllowPartsAsync(_batch, stop).ConfigureAwait(false);
        var batch = _status.Checkpoint.To(next, _lead.Epoch, decoded.Events, decoded.Skipped);
        using var activity = BookTelemetry.Project(_writer.Projection, batch.Whole);
        await _writer.ApplyAsync(batch, stop).ConfigureAwait(false);
        (_status.Checkpoint, _batch) = (next, null);
        return new RunnerInput.Applied(decoded.Skipped.Count);
    }

    /// <summary>Expired events are passed over, as by any projection. A transaction that is split needs an operator's consent.</summary>
    private async ValueTask AllowPartsAsync(MergedBatch batch, CancellationToken stop)
    {
        if (batch.HasSplit && (Completeness is null || !await Completeness.IsAcceptedAsync(stop).ConfigureAwait(false)))
            throw new DaybookException(ErrorCode.Truncated,
                "A transaction can be applied only in parts, because re-partitioning placed its records too far apart. No event is lost, " +
                $"but totals would be off until its last part. To allow that, run 'daybook projections accept {_writer.Projection.Name}' " +
                "or call IProjections.AcceptIncompleteAsync.");
        if (Completeness is not null)
            await Completeness.NoteLossAsync(stop).ConfigureAwait(false);
    }

    /// <summary>Shortens the batch to the transactions before the one with an event that failed.</summary>
    private JournalOffset CutBefore(RecordedEvent failed) => (_batch = _batch?.Before(failed))?.Next.Sum ?? _machine.Checkpoint;

    private async ValueTask CloseReaderAsync()
    {
        var reader = _reader;
        (_reader, _batch) = (null, null);
        if (reader is not null)
            await reader.DisposeAsync().ConfigureAwait(false);
    }
}
