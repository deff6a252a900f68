using Daybook.Core.Consumers;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>
/// The batches of a build that follows the book's order. Unless it stops as a whole, it parks only the partition of a failing event.
/// The others then continue by record, and the build has left the order.
/// </summary>
internal sealed class OrderedBatches(RunnerSetup setup, PartitionFeed lead, AtomicSource source, BuildOrder order, ParkedPartitions parked)
    : AtomicBatches(setup, lead, source)
{
    private readonly AtomicSource _source = source;
    private volatile OrderMark? _mark;
    private bool _seeksCommit; // a participant's event has failed, and parks at the record that commits it
    private bool _deviates;

    public override IEnumerable<PartitionId> Partitions => base.Partitions.Except(Heads.Parked);

    public override bool HasBatch => Behind > 0;

    public override IReadOnlyList<ProjectedEvent>? Passable => _deviates || Batch?.Decoded.Poison is not null ? null : base.Passable;

    public override IEnumerable<ProjectionStatus> Statuses => Shown.Of(base.Partitions, Stall).Select(WithOrder);

    /// <summary>Whether a command is shown as a whole as soon as its own record is.</summary>
    public bool HasWholeCommands => _mark is { View: ProjectionOrder.ByCommand };

    protected override Func<RecordedEvent, bool> Skips => order.Rule.StopsAsAWhole ? base.Skips : parked.CopySkips();

    public ProjectionStatus StatusOf(PartitionId partition) => WithOrder(Shown.Of([partition], Stall).Single());

    public JournalOffset Sum => Shown.Checkpoint.Sum;

    public bool Covers(Position position) => Shown.Checkpoint.Covers(position);

    public override Task WaitAsync(Position position, bool untilReleased, CancellationToken cancellationToken) =>
        Shown.WaitAsync(at => at.Covers(position, untilReleased) || ThrowIfParked(position.Partition), cancellationToken);

    public override async ValueTask<RunnerInput> ReadAsync(CancellationToken wait, CancellationToken stop) =>
        await base.ReadAsync(wait, stop).ConfigureAwait(false) is var input && input is RunnerInput.BatchRead { Poison: not null } read
        && !order.Rule.StopsAsAWhole
            ? read with { Poison = null }
            : input;

    /// <summary>Writes the batch up to the first event that fails. The runner then starts again without that partition.</summary>
    public override async Task<RunnerInput> ApplyAsync(IProjectionCheckpoint until, RoundMember? member, CancellationToken stop)
    {
        if (order.Rule.StopsAsAWhole)
        {
            await StoreAsync(Batch!, member, stop).ConfigureAwait(false);
            return new RunnerInput.Applied();
        }
        var (batch, poison, record) = (Batch!, Batch!.Decoded.Poison, default(Position));
        for (; ; member = null)
        {
            if (poison is not null)
                (batch, record) = batch.SplitAt(poison.Recorded, isUpToRecord: true) ?? throw poison;
            try
            {
                await StoreAsync(batch, member, stop).ConfigureAwait(false);
                break;
            }
            catch (PoisonEventException earlier)
            {
                poison = earlier;
            }
        }
        if (poison is null)
            return new RunnerInput.Applied();
        if (!Setup.Context.TryExcuse(Setup.Writer.Projection.Name, poison.Recorded, poison))
            Park(poison, record);
        return new RunnerInput.Paused();
    }

    protected override async ValueTask<MergeRules> RulesAtAsync(AtomicCheckpoint stored, CancellationToken stop)
    {
        _mark = stored.Mark ?? new OrderMark(await order.FirstViewAsync(Setup.Build, stop).ConfigureAwait(false));
        var left = parked.Partitions;
        _deviates = _seeksCommit || left.Count > 0;
        order.NoteClaimed();
        var audience = EventAudience.In(Setup.Context, Setup.Writer.Projection.Name);
        return new MergeRules
        {
            IsByRecord = _deviates || !HasWholeCommands, IsSequenced = true, Parked = left,
            Selects = audience.Declared is null || Setup.Build.Feed is not null ? null : audience.MayGet,
        };
    }

    private void Park(PoisonEventException poison, Position record)
    {
        _seeksCommit = HasWholeCommands && !_deviates && record != poison.Recorded.Position;
        if (!_seeksCommit)
            parked.Add(poison);
    }

    private async Task StoreAsync(MergedBatch merged, RoundMember? member, CancellationToken stop)
    {
        var leaves = _deviates && !_mark!.HasLeft && merged.Runs.Any(static run => run.HasReleases);
        var mark = leaves ? new OrderMark(ProjectionOrder.ByRecord, HasLeft: true) : _mark!;
        if (leaves && Setup.Order is { } report)
            await report.NoteLeavingAsync(stop).ConfigureAwait(false);
        var seen = _source.Stored is null ? _source.Router!.Clock.Now : default;
        await WriteAsync(merged with { Next = new(merged.Next.Position!) { Mark = mark with { Seen = seen } } }, WriteToSinkAsync, stop)
            .ConfigureAwait(false);
        parked.NotePassed(Shown.Checkpoint);
        if (leaves)
            Setup.Context.Logger.LeftOrder(Setup.Writer.Projection.Label);

        async ValueTask WriteToSinkAsync(AtomicBatch batch)
        {
            if (mark.View == ProjectionOrder.ByRecord && order.Rule.SplitsBatches)
                batch = batch with { Whole = batch.Whole with { NeedsSplitting = true } };
            if (member is null)
                await ((IAtomicWriter)Setup.Writer).ApplyAsync(batch, stop).ConfigureAwait(false);
            else
                await member.ApplyAsync(batch, stop).ConfigureAwait(false);
            _mark = mark; // before a wait can see the checkpoint
        }
    }

    private bool ThrowIfParked(PartitionId partition) =>
        parked.Find(partition) is { } poison ? throw RunnerErrors.Halted(parked.Describe(StatusOf(partition), poison), poison) : false;

    private ProjectionStatus WithOrder(ProjectionStatus status)
    {
        // The warning is about the whole build, so one partition shows it.
        if (status.Partition != AtomicSource.Lead
            && status is { IsIncomplete: true, State: ProjectionState.Starting or ProjectionState.CatchingUp or ProjectionState.Running })
            status = status with { Code = null, Error = null };
        status = status with
        {
            Order = _mark?.View ?? order.Wanted, HasLeftOrder = _mark is { HasLeft: true },
            Skipped = Skipped.ElementAtOrDefault(status.Partition.Value),
        };
        return status.State != ProjectionState.Stopped && parked.Find(status.Partition) is { } poison
            ? parked.Describe(status with { Head = Heads.EndOf(status.Partition) }, poison)
            : status;
    }
}
