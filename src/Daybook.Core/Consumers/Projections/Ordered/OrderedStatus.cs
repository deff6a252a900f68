using Daybook.Core.Consumers;

namespace Daybook.Projections;

/// <summary>
/// What other threads see of an ordered runner. The <see cref="RunnerStatus"/> counts in sums of offsets; this class turns it into
/// statuses and waits for each partition.
/// </summary>
internal sealed class OrderedStatus(RunnerStatus whole, OrderedSource source, OrderedHeads heads, ProjectionRunnerContext context)
{
    private volatile OrderedCheckpoint _checkpoint = new(source.Count);
    private volatile bool _wasResumed;
    private long _changes;
    private volatile OrderMark? _mark;

    /// <summary>Null for an atomic projection.</summary>
    public OrderRule? Rule { get; init; }

    /// <summary>Null if the build stops as a whole.</summary>
    public ParkedPartitions? Parked { get; init; }

    /// <summary>The view of the build; null for an atomic projection, and before the first claim.</summary>
    public OrderMark? Mark
    {
        get => _mark;
        set => _mark = value;
    }

    /// <summary>How many events the read model has skipped in each partition.</summary>
    public int[] Skipped { get; set; } = [];

    /// <summary>What the sink has committed. Set it before the runner publishes.</summary>
    public OrderedCheckpoint Checkpoint
    {
        get => _checkpoint;
        set
        {
            _checkpoint = value;
            Interlocked.Increment(ref _changes);
        }
    }

    /// <summary>How often the checkpoint was set. A batch can deliver held branches without moving an offset, so waits count this.
    /// </summary>
    public JournalOffset Changes => new(Interlocked.Read(ref _changes));

    /// <summary>Every partition shows the state of the runner. A stopped atomic projection shows only the partition whose owner ran it,
    /// because this process may still own the others.</summary>
    public IEnumerable<ProjectionStatus> OfPartitions(TransactionWait? stall) =>
        Of(Rule is null && whole.Published.State == ProjectionState.Stopped ? [OrderedSource.First] : source.Partitions, stall);

    public IEnumerable<ProjectionStatus> Of(IEnumerable<PartitionId> partitions, TransactionWait? stall)
    {
        var (published, status, at) = (whole.Published.Checkpoint, Stalled(whole.Current, stall), whole.Passed ?? _checkpoint);
        var isLost = status.Checkpoint < published;
        return partitions.Select(partition => WithOrder(status with
        {
            Partition = partition,
            Checkpoint = isLost ? default : at[partition],
            Head = heads.Of(partition) is var head && head > at[partition] ? head : at[partition],
            ParkedAt = status.ParkedAt?.Position.Partition == partition ? status.ParkedAt : null,
            Skipped = partition == OrderedSource.First ? status.Skipped : 0,
            Order = ProjectionOrder.ByCommand,
        }));
    }

    /// <summary>Waits until the checkpoint meets a condition. One from before the call may have been lost since, so it is confirmed.
    /// </summary>
    /// <returns>The checkpoint that meets it.</returns>
    public async Task<OrderedCheckpoint> WaitAsync(Func<OrderedCheckpoint, bool> isEnough, CancellationToken cancellationToken)
    {
        if (_checkpoint is var at && isEnough(at))
            await whole.ConfirmAsync(at.Sum.Plus(-1), cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var seen = Changes;
            if (_checkpoint is var reached && isEnough(reached))
                return reached;
            await whole.PassedAsync(seen, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>All partitions are parked together, so a caller may retry each of them: only the first call finds it parked.</summary>
    public void Resume(Position? skip)
    {
        var status = whole.Published;
        if (skip is { } position && status.ParkedAt?.Position != position)
            throw RunnerErrors.Refused(status, $"is not parked at an event at {position}");
        if (status.State == ProjectionState.Parked || !_wasResumed)
            whole.Resume(skip?.Offset);
        _wasResumed = true;
    }

    private ProjectionStatus WithOrder(ProjectionStatus status)
    {
        if (Rule is null)
            return status;
        // The warning is about the whole build, so one partition shows it.
        if (status.Partition != OrderedSource.First
            && status is { IsIncomplete: true, State: ProjectionState.Starting or ProjectionState.CatchingUp or ProjectionState.Running })
            status = status with { Code = null, Error = null };
        status = status with
        {
            Order = _mark?.View ?? Rule.Wanted,
            HasLeftOrder = _mark is { HasLeft: true },
            Skipped = Skipped.ElementAtOrDefault(status.Partition.Value),
        };
        return status.State != ProjectionState.Stopped && Parked?.Find(status.Partition) is { } poison
            ? Parked.Describe(status with { Head = heads.EndOf(status.Partition) }, poison)
            : status;
    }

    private ProjectionStatus Stalled(ProjectionStatus status, TransactionWait? stall) =>
        stall is not null && status.State is ProjectionState.Running or ProjectionState.CatchingUp
        && context.Time.GetUtcNow() - stall.Since is var waited && waited > StallWatch.Usual
            ? status with
            {
                State = ProjectionState.Retrying,
                Error = stall.Reason,
                Code = ErrorCode.Unavailable,
                IsOverdue = waited > context.Options.OverdueAfter,
            }
            : status;
}
