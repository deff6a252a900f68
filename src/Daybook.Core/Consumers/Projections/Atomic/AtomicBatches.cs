using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Common;
using Daybook.Core.Consumers;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>
/// The batches of an atomic projection: all journals merged by transaction, as long as the lead partition is owned here. A batch ends only
/// between transactions, and its checkpoint is an <see cref="AtomicCheckpoint"/>.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The runner ends it, which disposes what it holds.")]
internal class AtomicBatches : BatchSource
{
    private readonly IAtomicWriter _writer;
    private readonly PartitionFeed _lead;
    private readonly AtomicSource _source;
    private readonly ProjectionRunnerContext _context;
    private readonly BuildLimit? _limit;
    private readonly AtomicHeads _heads;
    private readonly AtomicStatus _status;
    private volatile AtomicReader? _reader;
    private volatile MergedBatch? _batch;

    internal AtomicBatches(RunnerSetup setup, PartitionFeed lead, AtomicSource source)
        : base(setup)
    {
        (_writer, _lead, _source, _context) = ((IAtomicWriter)setup.Writer, lead, source, setup.Context);
        _limit = setup.Build.Feed is { } bound ? new BuildLimit(bound, source.Partitions, lead.Epoch) : null;
        _heads = new AtomicHeads(source, _limit);
        Status = new RunnerStatus(this, lead) { Progress = () => _status!.Changes };
        _status = new AtomicStatus(Status, source, _heads, _context);
    }

    public override RunnerStatus Status { get; }

    public override Epoch Epoch => _lead.Epoch;

    public override IEnumerable<PartitionId> Partitions => _source.Partitions;

    public override long Behind => Math.Max(_heads.Behind(_batch?.Next ?? _status.Checkpoint), HasRemoteInput ? 1 : 0);

    private bool HasRemoteInput => _source.IsSpread && _reader is { HasInput: true };

    public override long Unapplied => _heads.Behind(Status.Passed as AtomicCheckpoint ?? _status.Checkpoint);

    public override bool WasCut => _reader is { WasCut: true };

    public override IReadOnlyList<ProjectedEvent>? Passable =>
        _batch is { LacksEvents: false, Decoded: { Skipped.Count: 0 } decoded } ? decoded.Events : null;

    public override IEnumerable<ProjectionStatus> Statuses => _status.OfPartitions(Stall);

    protected TransactionWait? Stall => _limit is null ? _reader?.Stall : null;

    protected AtomicHeads Heads => _heads;

    protected AtomicStatus Shown => _status;

    /// <summary>What was read and not written yet.</summary>
    protected MergedBatch? Batch => _batch;

    /// <summary>How many events the read model has skipped in each partition.</summary>
    protected int[] Skipped { get; private set; } = [];

    /// <summary>Tells which events an operator has skipped, on any thread.</summary>
    protected virtual Func<RecordedEvent, bool> Skips => Setup.Machine.CopySkips();

    public override Task WaitAsync(Position position, bool untilReleased, CancellationToken cancellationToken) =>
        _status.WaitAsync(at => at.Covers(position, untilReleased), cancellationToken);

    public override void Resume(Position? skip) => _status.Resume(skip);

    public override Exception CauseOf(Exception error) => _lead.Stopped ?? error;

    /// <summary>The merge follows the journals from owner to owner, so it would not notice that the lead partition has left.</summary>
    public override Task RunAsync(Func<CancellationToken, Task> steps, CancellationToken stop) =>
        _context.Scheduler.RunUntilAsync(steps, _lead.StoppedAsync, stop);

    public override async ValueTask<RunnerInput> StartAsync(CancellationToken stop)
    {
        await ReleaseAsync().ConfigureAwait(false);
        var claim = new AtomicClaim(Setup, _lead, _source, _heads);
        var (at, skipped) = await claim.ClaimAsync(stop).ConfigureAwait(false);
        var rules = await RulesAtAsync(at, stop).ConfigureAwait(false);
        (Skipped, _heads.Parked, _status.Checkpoint) = (skipped, rules.Parked, at);
        var ranges = EventAudience.In(_context, _writer.Projection.Name).Ranges;
        var merge = await claim.OpenAsync(at, rules with { Limit = _limit, Ranges = ranges }, stop).ConfigureAwait(false);
        _reader = new AtomicReader(merge, _writer.Projection.Name, _heads, Skips, _context)
        {
            Documents = new(_writer, _context.HolderOf(_writer.Projection.Name)),
            IsInOrder = rules.Parked.Count == 0 && at.Mark is not { HasLeft: true },
        };
        return new RunnerInput.Started(at, _heads.AreReachedBy(at), skipped.Sum());
    }

    public override async ValueTask<RunnerInput> ReadAsync(CancellationToken wait, CancellationToken stop)
    {
        if (Setup.Guard is not { } guard)
            await TakeAsync(wait).ConfigureAwait(false);
        else if (!await guard.WaitAsync(TakeAsync, wait).ConfigureAwait(false))
            return new RunnerInput.Paused();
        var (_, decoded, next) = _batch!;
        // Records of a later owner must not get into the read model before that owner has checked the checkpoint.
        if (next[_lead.Partition] > _lead.Head)
            await _lead.WaitForRecordAsync(next[_lead.Partition].Plus(-1), stop).ConfigureAwait(false);
        if (_lead.Stopped is { } stopped)
            throw stopped;
        return new RunnerInput.BatchRead(next, await IsAtEndAsync(next, stop).ConfigureAwait(false), decoded.Poison,
            failed => (_batch = _batch?.SplitAt(failed, isUpToRecord: false)?.Before)?.Next);
    }

    public override void PassOver()
    {
        _batch = new MergedBatch([], DecodedBatch.Nothing, _batch!.Next);
        _reader!.Release();
    }

    public override async Task<RunnerInput> ApplyAsync(IProjectionCheckpoint until, RoundMember? member, CancellationToken stop)
    {
        member?.Withdraw(); // one batch has all partitions already
        await WriteAsync(_batch!, batch => _writer.ApplyAsync(batch, stop), stop).ConfigureAwait(false);
        return new RunnerInput.Applied();
    }

    /// <summary>How to merge from a stored checkpoint on.</summary>
    protected virtual ValueTask<MergeRules> RulesAtAsync(AtomicCheckpoint stored, CancellationToken stop) =>
        new(new MergeRules { IsSequenced = _source.IsSequenced });

    protected async Task WriteAsync(MergedBatch merged, Func<AtomicBatch, ValueTask> write, CancellationToken stop)
    {
        if (merged.LacksEvents)
            await AllowPartsAsync(merged, stop).ConfigureAwait(false);
        var batch = _status.Checkpoint.To(merged.Next, _lead.Epoch, merged.Decoded.Events, merged.Decoded.Skipped);
        using var activity = BookTelemetry.Project(_writer.Projection, batch.Whole);
        await ConsumerThreads.CallAsync(_context.Scheduler, () => write(batch)).ConfigureAwait(false);
        foreach (var skipped in merged.Decoded.Skipped)
            Skipped[skipped.Position.Partition.Value]++;
        (_status.Checkpoint, _batch) = (merged.Next, null);
        _reader!.Release();
    }

    private async Task TakeAsync(CancellationToken wait) => _batch = await _reader!.ReadAsync(wait).ConfigureAwait(false);

    /// <summary>The journals may have grown much during a long catch-up.</summary>
    private async ValueTask<bool> IsAtEndAsync(AtomicCheckpoint next, CancellationToken stop)
    {
        if (Setup.Machine.State == ProjectionState.Running)
            return true;
        if (!_heads.AreReachedBy(next))
            return false;
        await _heads.MeasureAsync(stop).ConfigureAwait(false);
        return _heads.Behind(next) < _context.Options.BatchRecords;
    }

    /// <summary>Expired events are passed over, as by any projection. A transaction that is split needs an operator's consent.</summary>
    private async ValueTask AllowPartsAsync(MergedBatch batch, CancellationToken stop)
    {
        var completeness = Setup.Completeness;
        if (_writer.IsAtomic && batch.HasSplit
            && (completeness is null || !await completeness.IsAcceptedAsync(stop).ConfigureAwait(false)))
            throw new DaybookException(ErrorCode.Truncated,
                "A transaction can be applied only in parts, because re-partitioning placed its records too far apart. No event is lost, " +
                $"but totals would be off until its last part. To allow that, run 'daybook projections accept {_writer.Projection.Name}' " +
                "or call IProjections.AcceptIncompleteAsync.");
        if (completeness is not null)
            await completeness.NoteLossAsync(stop).ConfigureAwait(false);
    }

    public override async ValueTask ReleaseAsync()
    {
        var reader = _reader;
        (_reader, _batch) = (null, null);
        if (reader is not null)
            await reader.DisposeAsync().ConfigureAwait(false);
    }
}
