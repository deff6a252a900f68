using Daybook.Core.Consumers;

namespace Daybook.Projections;

/// <summary>
/// What other threads see of an atomic runner. The <see cref="RunnerStatus"/> counts in sums of offsets; this class turns it into
/// statuses and waits for each partition.
/// </summary>
internal sealed class AtomicStatus(RunnerStatus whole, AtomicSource source, AtomicHeads heads, ProjectionRunnerContext context)
{
    private volatile AtomicCheckpoint _checkpoint = new(source.Count);
    private volatile bool _wasResumed;
    private long _changes;

    /// <summary>What the sink has committed. Set it before the runner publishes.</summary>
    public AtomicCheckpoint Checkpoint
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

    /// <summary>Every partition shows the state of the runner. A stopped runner shows only the partition whose owner ran it, because this
    /// process may still own the others.</summary>
    public IEnumerable<ProjectionStatus> OfPartitions(TransactionWait? stall) =>
        Of(whole.Published.State == ProjectionState.Stopped ? [AtomicSource.Lead] : source.Partitions, stall);

    public IEnumerable<ProjectionStatus> Of(IEnumerable<PartitionId> partitions, TransactionWait? stall)
    {
        var (published, status, at) = (whole.Published.Checkpoint, Stalled(whole.Current, stall), whole.Passed ?? _checkpoint);
        var isLost = status.Checkpoint < published;
        return partitions.Select(partition => status with
        {
            Partition = partition,
            Checkpoint = isLost ? default : at[partition],
            Head = heads.Of(partition) is var head && head > at[partition] ? head : at[partition],
            ParkedAt = status.ParkedAt?.Position.Partition == partition ? status.ParkedAt : null,
            Skipped = partition == AtomicSource.Lead ? status.Skipped : 0,
            Order = ProjectionOrder.ByCommand,
        });
    }

    /// <summary>Waits until the checkpoint meets a condition. One from before the call may have been lost since, so it is confirmed.
    /// </summary>
    public async Task WaitAsync(Func<AtomicCheckpoint, bool> isEnough, CancellationToken cancellationToken)
    {
        if (_checkpoint is var at && isEnough(at))
            await whole.ConfirmAsync(at.Sum.Plus(-1), cancellationToken).ConfigureAwait(false);
        for (var seen = Changes; !isEnough(_checkpoint); seen = Changes)
            await whole.PassedAsync(seen, cancellationToken).ConfigureAwait(false);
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
