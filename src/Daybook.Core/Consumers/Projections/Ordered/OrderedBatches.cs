using Daybook.Core.Common;
using Daybook.Core.Consumers;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Diagnostics;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// The batches of a build that follows the book's order: all journals merged, as long as the lead partition is owned here. At an event
/// that fails, it stops as a whole.
/// </summary>
internal sealed class OrderedBatches : BatchSource
{
    private readonly IAtomicWriter _writer;
    private readonly PartitionFeed _lead;
    private readonly ReadIndex _index;
    private readonly ProjectionRunnerContext _context;
    private readonly BuildReader _reader;
    private readonly BuildOrder _order;
    private readonly IPartRunner? _foldRunner;
    private volatile MergedBatch? _batch;
    private volatile OrderedCheckpoint _stored;
    private volatile OrderMark? _mark; // its view; null before the first claim, and if it stores none
    private volatile bool _wasResumed;
    private int[] _skipped = [];
    private JournalOffset? _reloadedTo; // the book's mark still matches if no record followed the start of the reload

    internal OrderedBatches(RunnerSetup setup, BuildOrder order)
        : base(setup)
    {
        _writer = (IAtomicWriter)setup.Writer;
        _lead = setup.Site.Journal;
        _context = setup.Context;
        _index = _context.Site.Index();
        _order = order;
        _stored = new OrderedCheckpoint(_index.Map.Count);
        _foldRunner = order.Rule.FoldsConcurrently ? _context.PartRunner : null;
        _reader = new BuildReader(setup, _index, setup.Build.Feed is { } bound ? new BuildLimit(bound, _index.Map.All, Epoch) : null);
        Status = new RunnerStatus(this, _lead);
    }

    public override RunnerStatus Status { get; }

    public override Epoch Epoch => Setup.ClaimOn(_lead);

    public override IEnumerable<PartitionId> Partitions => _index.Map.All;

    public override bool HasBatch => SharesRounds && Behind > 0;

    public override long Behind => Math.Max(_reader.Behind(_batch?.Next ?? _stored), HasRemoteInput ? 1 : 0);

    private bool HasRemoteInput => _context.Site.IsSpread && _reader.HasInput;

    public override long Unapplied => _reader.Behind(Status.Passed as OrderedCheckpoint ?? _stored);

    public override bool WasCut => _reader.WasCut;

    public override IReadOnlyList<ProjectedEvent>? Passable =>
        _batch is { LacksEvents: false, Decoded: { Skipped.Count: 0, Poison: null } decoded } ? decoded.Events : null;

    public override IEnumerable<ProjectionStatus> Statuses => Now is var now ? _index.Map.All.Select(each => RowOf(now, each)) : [];

    public override IProjectionCheckpoint Stored => _stored;

    /// <summary>Whether a command is shown as a whole as soon as its own record is.</summary>
    public bool HasWholeCommands => _order.IsUnmarked || _mark is { View: ProjectionOrder.ByCommand };

    /// <summary>Lookups read documents in the middle of a batch, so they need a transaction of their own.</summary>
    private bool SharesRounds => !_order.Rule.HasLookups;

    /// <summary>Null unless it can replace its documents with the states of their aggregates.</summary>
    private IStateSource? States => Setup.Completeness is null ? null : Setup.Audience.States;

    /// <summary>The <see cref="RunnerStatus"/> counts in sums of offsets.</summary>
    private BuildStatus Now
    {
        get
        {
            var published = Status.Published.Checkpoint;
            var whole = Stalled(Status.Current) with { Order = _order.Wanted };
            var position = whole.Checkpoint < published ? null : Status.Passed ?? _stored;
            return new(whole, position, _mark) { Skipped = _skipped };
        }
    }

    public override ProjectionStatus StatusOn(PartitionId partition) => RowOf(Now, partition);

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
        var claim = new OrderedClaim(Setup, _lead, _index, _reader);
        var (at, skipped) = await claim.ClaimAsync(stop).ConfigureAwait(false);
        _mark = _order.IsUnmarked
            ? null
            : at.Mark ?? new OrderMark(await _order.FirstViewAsync(Setup.Build, stop).ConfigureAwait(false));
        _order.NoteClaimed();
        _skipped = skipped;
        _stored = at;
        var from = at.Position is { } stored ? claim.KeptOf(stored) : null;
        var lacksEvents = await OpenAsync(from, stop).ConfigureAwait(false) || !ReferenceEquals(from, at.Position);
        if (States is null)
            await CheckCompletenessAsync(lacksEvents, stop).ConfigureAwait(false);
        else if (lacksEvents || (at.Sum != _reloadedTo && await Setup.Completeness!.NeedsReloadAsync(at.Sum, stop).ConfigureAwait(false)))
            return await ReloadAsync(stop).ConfigureAwait(false);
        return new RunnerInput.Started(at, _reader.IsReachedBy(at), skipped.Sum());
    }

    public override async ValueTask<RunnerInput> ReadAsync(CancellationToken wait, CancellationToken stop)
    {
        if (Setup.Guard is not { } guard)
            await TakeAsync(wait).ConfigureAwait(false);
        else if (!await guard.WaitAsync(TakeAsync, wait).ConfigureAwait(false))
            return new RunnerInput.Paused();
        var (_, decoded, next) = _batch!;
        await RequireLeadAsync(next, stop).ConfigureAwait(false);
        return new RunnerInput.BatchRead(next, await IsAtEndAsync(next, stop).ConfigureAwait(false), decoded.Poison,
            failed => (_batch = _batch?.Before(failed))?.Next);
    }

    public override void PassOver()
    {
        _batch = new MergedBatch([], DecodedBatch.Nothing, _batch!.Next);
        _reader.Release();
    }

    public override async Task<RunnerInput> ApplyAsync(IProjectionCheckpoint until, RoundMember? member, CancellationToken stop)
    {
        if (!SharesRounds)
            member?.Withdraw();
        try
        {
            if (States is null || !_batch!.LacksEvents)
            {
                await WriteAsync(_batch!, SharesRounds ? member : null, stop).ConfigureAwait(false);
                return new RunnerInput.Applied();
            }
        }
        catch (PoisonEventException e) when (States is not null && e.Recorded.Type == EngineEvents.Redacted)
        {
            // It is not known which version of the aggregate the document has.
        }
        await Setup.Completeness!.MarkReloadAsync(_stored.Sum, stop).ConfigureAwait(false);
        _reloadedTo = null;
        return new RunnerInput.Paused();
    }

    /// <summary>Records of a later owner must not get into the read model before that owner has checked the checkpoint.</summary>
    private async ValueTask RequireLeadAsync(OrderedCheckpoint next, CancellationToken stop)
    {
        if (next[_lead.Partition] > _lead.Head)
            await _lead.WaitForRecordAsync(next[_lead.Partition].Plus(-1), stop).ConfigureAwait(false);
        if (_lead.Stopped is { } stopped)
            throw stopped;
    }

    private async ValueTask CheckCompletenessAsync(bool lacksEvents, CancellationToken stop)
    {
        var completeness = Setup.Completeness;
        if (lacksEvents && completeness is null)
            throw new DaybookException(ErrorCode.Truncated, "A journal was truncated beyond the position of the projection.");
        if (lacksEvents)
            await completeness!.NoteLossAsync(stop).ConfigureAwait(false);
        else if (completeness is not null)
            await completeness.LoadAsync(_stored.Sum, stop).ConfigureAwait(false);
    }

    /// <summary>Loads the documents from the aggregates, and starts again at the position that they then have.</summary>
    private async ValueTask<RunnerInput> ReloadAsync(CancellationToken stop)
    {
        _reloadedTo = null;
        await Setup.Completeness!.MarkReloadAsync(_stored.Sum, stop).ConfigureAwait(false);
        var reload = new StateReload(States!, _reader, _index, async events =>
        {
            Status.Report?.Heartbeat();
            if (events.Count > 0)
                await ConsumerThreads.CallAsync(_context.Scheduler, () => _writer.ApplyAsync(_stored.To(_stored, Epoch, events, []), stop))
                    .ConfigureAwait(false);
        });
        var end = await BuildReader.OwnedAsync(reload.RunAsync(stop)).ConfigureAwait(false);
        await RequireLeadAsync(end, stop).ConfigureAwait(false);
        await WriteAsync(new MergedBatch([], DecodedBatch.Nothing, end), null, stop).ConfigureAwait(false);
        _reloadedTo = end.Sum;
        return new RunnerInput.Paused();
    }

    private Task<bool> OpenAsync(TransactionPosition? from, CancellationToken stop)
    {
        var audience = Setup.Audience;
        var rules = new MergeRules
        {
            IsByRecord = !HasWholeCommands,
            IsSequenced = true,
            Concerns = audience.Declared is { } declared ? declared.MayInclude : null,
            Selects = audience.Declared is null || Setup.Build.Feed is not null || _order.IsUnmarked ? null : audience.MayGet,
        };
        // In a build that an earlier release took out of the order, a partition may be behind the others.
        return _reader.OpenAsync(from, rules, _mark is { HasLeft: true } ? audience : audience.InOrderOf(_index.Map.Count), stop);
    }

    private async Task WriteAsync(MergedBatch merged, RoundMember? member, CancellationToken stop)
    {
        if (merged.LacksEvents)
            await AllowPartsAsync(merged, stop).ConfigureAwait(false);
        var mark = _mark;
        var next = mark is null ? merged.Next : new OrderedCheckpoint(merged.Next.Position!)
        {
            Mark = mark with { Seen = Setup.Build.IsStandIn ? default : _index.Router!.Clock.Now },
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
        _stored = next;
        _batch = null;
        _reader.Release();
    }

    private ProjectionStatus RowOf(BuildStatus status, PartitionId partition) => status.On(partition, _reader.EndOf(partition));

    private ProjectionStatus Stalled(ProjectionStatus status) =>
        Setup.Build.Feed is null && _reader.Stall is { } stall && status.State is ProjectionState.Running or ProjectionState.CatchingUp
        && _context.Time.GetUtcNow() - stall.Since is var waited && waited > StallWatch.Usual
            ? status with
            {
                State = ProjectionState.Retrying,
                Error = stall.Reason,
                Code = ErrorCode.Unavailable,
                IsOverdue = waited > _context.Options.OverdueAfter,
            }
            : status;

    private async Task TakeAsync(CancellationToken wait) => _batch = await _reader.ReadAsync(wait).ConfigureAwait(false);

    /// <summary>The journals may have grown much during a long catch-up.</summary>
    private async ValueTask<bool> IsAtEndAsync(OrderedCheckpoint next, CancellationToken stop)
    {
        if (Setup.Machine.State == ProjectionState.Running)
            return true;
        if (!_reader.IsReachedBy(next))
            return false;
        await _reader.MeasureAsync(stop).ConfigureAwait(false);
        return _reader.Behind(next) < _context.Options.BatchRecords;
    }

    /// <summary>Expired events and a transaction that is split need an operator's consent.</summary>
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

    public override ValueTask ReleaseAsync()
    {
        _batch = null;
        return _reader.CloseAsync();
    }
}
