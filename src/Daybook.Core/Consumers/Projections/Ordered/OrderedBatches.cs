using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Common;
using Daybook.Core.Consumers;
using Daybook.Core.Partition;
using Daybook.Diagnostics;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// The batches of a build that follows the book's order: all journals merged, as long as the lead partition is owned here. At an event
/// that fails, it stops as a whole. With <see cref="ParkedPartitions"/>, the other partitions continue by record instead.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The runner ends it, which disposes what it holds.")]
internal sealed class OrderedBatches : BatchSource
{
    private readonly IAtomicWriter _writer;
    private readonly PartitionFeed _lead;
    private readonly OrderedSource _source;
    private readonly ProjectionRunnerContext _context;
    private readonly BuildLimit? _limit;
    private readonly OrderedHeads _heads;
    private readonly BuildOrder _order;
    private readonly ParkedPartitions? _parked;
    private readonly IPartRunner? _foldRunner;
    private volatile OrderedReader? _reader;
    private volatile MergedBatch? _batch;
    private volatile OrderedCheckpoint _stored;
    private volatile OrderMark? _mark; // its view; null before the first claim, and if it stores none
    private volatile bool _wasResumed;
    private int[] _skipped = [];
    private bool _seeksCommit; // a participant's event has failed, and parks at the record that commits it
    private bool _deviates; // it reads by record, to pass a parked partition or to find that commit

    /// <param name="setup">What is run.</param>
    /// <param name="lead">The feed of the partition whose owner runs it.</param>
    /// <param name="source">The journals.</param>
    /// <param name="order">Chooses the view.</param>
    /// <param name="parked">Null if the build stops as a whole.</param>
    internal OrderedBatches(RunnerSetup setup, PartitionFeed lead, OrderedSource source, BuildOrder order, ParkedPartitions? parked)
        : base(setup)
    {
        _writer = (IAtomicWriter)setup.Writer;
        _lead = lead;
        _source = source;
        _context = setup.Context;
        _order = order;
        _parked = parked;
        _stored = new OrderedCheckpoint(source.Count);
        _foldRunner = order.Rule.FoldsConcurrently ? _context.PartRunner : null;
        _limit = setup.Build.Feed is { } bound ? new BuildLimit(bound, source.Partitions, Epoch) : null;
        _heads = new OrderedHeads(source, _limit);
        Status = new RunnerStatus(this, lead);
    }

    public override RunnerStatus Status { get; }

    public override Epoch Epoch => Setup.ClaimOn(_lead);

    public override IEnumerable<PartitionId> Partitions => _source.Partitions.Except(_heads.Parked);

    public override bool HasBatch => SharesRounds && Behind > 0;

    public override long Behind => Math.Max(_heads.Behind(_batch?.Next ?? _stored), HasRemoteInput ? 1 : 0);

    private bool HasRemoteInput => _source.IsSpread && _reader is { HasInput: true };

    public override long Unapplied => _heads.Behind(Status.Passed as OrderedCheckpoint ?? _stored);

    public override bool WasCut => _reader is { WasCut: true };

    public override IReadOnlyList<ProjectedEvent>? Passable =>
        !_deviates && _batch is { LacksEvents: false, Decoded: { Skipped.Count: 0, Poison: null } decoded } ? decoded.Events : null;

    public override IEnumerable<ProjectionStatus> Statuses => Now is var now ? _source.Partitions.Select(each => RowOf(now, each)) : [];

    public override IProjectionCheckpoint Stored => _stored;

    public override IReadOnlyDictionary<PartitionId, DaybookException>? ParkedErrors => _parked?.All is { Count: > 0 } parked
        ? parked.ToDictionary(
            each => each.Recorded.Position.Partition, each => RunnerErrors.Halted(StatusOf(each.Recorded.Position.Partition), each))
        : null;

    /// <summary>Whether a command is shown as a whole as soon as its own record is.</summary>
    public bool HasWholeCommands => _order.IsUnmarked || _mark is { View: ProjectionOrder.ByCommand };

    /// <summary>Lookups read documents in the middle of a batch, so they need a transaction of their own.</summary>
    private bool SharesRounds => !_order.Rule.HasLookups;

    /// <summary>The <see cref="RunnerStatus"/> counts in sums of offsets.</summary>
    private BuildStatus Now
    {
        get
        {
            var published = Status.Published.Checkpoint;
            var whole = Stalled(Status.Current) with { Order = _order.Wanted };
            var position = whole.Checkpoint < published ? null : Status.Passed ?? _stored;
            return new(whole, position, _mark) { Skipped = _skipped, Parked = _parked };
        }
    }

    public ProjectionStatus StatusOf(PartitionId partition) => RowOf(Now, partition);

    /// <summary>All partitions are parked together, so a caller may retry each of them: only the first call finds it parked.</summary>
    public override void Resume(Position? skip)
    {
        var status = Status.Published;
        if (skip is { } position && status.ParkedAt?.Position != position)
            throw RunnerErrors.Refused(status, $"is not parked at an event at {position}");
        if (status.State == ProjectionState.Parked || !_wasResumed)
            Status.Resume(skip?.Offset);
        _wasResumed = true;
    }

    public override Exception CauseOf(Exception error) => _lead.Stopped ?? error;

    /// <summary>The merge follows the journals from owner to owner, so it would not notice that the lead partition has left.</summary>
    public override Task RunAsync(Func<CancellationToken, Task> steps, CancellationToken stop) =>
        _context.Scheduler.RunUntilAsync(steps, _lead.StoppedAsync, stop);

    public override async ValueTask<RunnerInput> StartAsync(CancellationToken stop)
    {
        await ReleaseAsync().ConfigureAwait(false);
        var claim = new OrderedClaim(Setup, _lead, _source, _heads);
        var (at, skipped) = await claim.ClaimAsync(stop).ConfigureAwait(false);
        var rules = await RulesAtAsync(at, stop).ConfigureAwait(false);
        _skipped = skipped;
        _heads.Parked = rules.Parked;
        _stored = at;
        var ranges = EventAudience.In(_context, _writer.Projection.Name).Ranges;
        var merge = await claim.OpenAsync(at, rules with { Limit = _limit, Ranges = ranges }, stop).ConfigureAwait(false);
        _reader = new OrderedReader(merge, _writer.Projection.Name, _heads, _parked?.CopySkips() ?? Setup.Machine.CopySkips(), _context)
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
        var poison = _parked is null ? decoded.Poison : null; // otherwise the write parks its partition
        return new RunnerInput.BatchRead(next, await IsAtEndAsync(next, stop).ConfigureAwait(false), poison,
            failed => (_batch = _batch?.SplitAt(failed, isUpToRecord: false)?.Before)?.Next);
    }

    public override void PassOver()
    {
        _batch = new MergedBatch([], DecodedBatch.Nothing, _batch!.Next);
        _reader!.Release();
    }

    public override async Task<RunnerInput> ApplyAsync(IProjectionCheckpoint until, RoundMember? member, CancellationToken stop)
    {
        if (_parked is not null)
            return await ApplyOrParkAsync(_parked, member, stop).ConfigureAwait(false);
        if (!SharesRounds)
            member?.Withdraw();
        await WriteAsync(_batch!, SharesRounds ? member : null, stop).ConfigureAwait(false);
        return new RunnerInput.Applied();
    }

    /// <summary>Writes the batch up to the first event that fails. The runner then starts again without that partition.</summary>
    private async Task<RunnerInput> ApplyOrParkAsync(ParkedPartitions parked, RoundMember? member, CancellationToken stop)
    {
        var batch = _batch!;
        var poison = batch.Decoded.Poison;
        var record = default(Position);
        for (; ; member = null)
        {
            if (poison is not null)
                (batch, record) = batch.SplitAt(poison.Recorded, isUpToRecord: true) ?? throw poison;
            try
            {
                await WriteAsync(batch, member, stop).ConfigureAwait(false);
                break;
            }
            catch (PoisonEventException earlier)
            {
                poison = earlier;
            }
        }
        parked.NotePassed(_stored);
        if (poison is null)
            return new RunnerInput.Applied();
        if (!_context.TryExcuse(_writer.Projection.Name, poison.Recorded, poison))
        {
            _seeksCommit = HasWholeCommands && !_deviates && record != poison.Recorded.Position;
            if (!_seeksCommit)
                parked.Add(poison);
        }
        return new RunnerInput.Paused();
    }

    /// <summary>How to merge from a stored checkpoint on.</summary>
    private async ValueTask<MergeRules> RulesAtAsync(OrderedCheckpoint stored, CancellationToken stop)
    {
        _mark = _order.IsUnmarked
            ? null
            : stored.Mark ?? new OrderMark(await _order.FirstViewAsync(Setup.Build, stop).ConfigureAwait(false));
        var left = _parked?.Partitions ?? [];
        _deviates = _seeksCommit || left.Count > 0;
        _order.NoteClaimed();
        var audience = EventAudience.In(_context, _writer.Projection.Name);
        return new MergeRules
        {
            IsByRecord = _deviates || !HasWholeCommands, IsSequenced = true, Parked = left,
            Selects = audience.Declared is null || Setup.Build.Feed is not null || _order.IsUnmarked ? null : audience.MayGet,
        };
    }

    private async Task WriteAsync(MergedBatch merged, RoundMember? member, CancellationToken stop)
    {
        if (merged.LacksEvents)
            await AllowPartsAsync(merged, stop).ConfigureAwait(false);
        var leaves = _deviates && !_mark!.HasLeft && merged.DependsOnView;
        if (leaves && Setup.Order is { } report)
            await report.NoteLeavingAsync(stop).ConfigureAwait(false);
        var mark = leaves ? new OrderMark(ProjectionOrder.ByRecord, HasLeft: true) : _mark;
        var next = mark is null ? merged.Next : new OrderedCheckpoint(merged.Next.Position!)
        {
            Mark = mark with { Seen = _source.Stored is null ? _source.Router!.Clock.Now : default },
        };
        var batch = _stored.To(next, Epoch, merged.Decoded.Events, merged.Decoded.Skipped);
        if (mark is { View: ProjectionOrder.ByRecord })
            batch = batch with { Whole = batch.Whole with { NeedsSplitting = true } };
        if (_foldRunner is not null)
            batch = batch with { Whole = batch.Whole with { FoldRunner = _foldRunner } };
        var span = _context.IsObserved ? BookTelemetry.Project(_writer.Projection, batch.Whole, stop) : null;
        await span.RunAsync(_ => ConsumerThreads.CallAsync(
            _context.Scheduler, () => member is null ? _writer.ApplyAsync(batch, stop) : member.ApplyAsync(batch, stop)))
            .ConfigureAwait(false);
        foreach (var skipped in merged.Decoded.Skipped)
            _skipped[skipped.Position.Partition.Value]++;
        _mark = mark; // before a wait can see the checkpoint
        _stored = next;
        _batch = null;
        _reader!.Release();
        if (leaves)
            _context.Logger.LeftOrder(_writer.Projection.Label);
    }

    private ProjectionStatus RowOf(BuildStatus status, PartitionId partition) =>
        status.On(partition, _parked?.Find(partition) is null ? _heads.Of(partition) : _heads.EndOf(partition));

    private ProjectionStatus Stalled(ProjectionStatus status) =>
        _limit is null && _reader?.Stall is { } stall && status.State is ProjectionState.Running or ProjectionState.CatchingUp
        && _context.Time.GetUtcNow() - stall.Since is var waited && waited > StallWatch.Usual
            ? status with
            {
                State = ProjectionState.Retrying,
                Error = stall.Reason,
                Code = ErrorCode.Unavailable,
                IsOverdue = waited > _context.Options.OverdueAfter,
            }
            : status;

    private async Task TakeAsync(CancellationToken wait) => _batch = await _reader!.ReadAsync(wait).ConfigureAwait(false);

    /// <summary>The journals may have grown much during a long catch-up.</summary>
    private async ValueTask<bool> IsAtEndAsync(OrderedCheckpoint next, CancellationToken stop)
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
        if (HasWholeCommands && batch.HasSplit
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
