namespace Daybook.Projections;

/// <summary>The status of an ordered build: one state, one error and one position. The public rows of its partitions derive from
/// it.</summary>
/// <param name="Whole">The state and the error, and the order that the build will have if it has no mark yet.</param>
/// <param name="At">How far it has come; null while the sink is known to have lost that.</param>
/// <param name="Mark">Its view; null if it stores none, or has not claimed yet.</param>
internal sealed record BuildStatus(ProjectionStatus Whole, IProjectionCheckpoint? At, OrderMark? Mark)
{
    /// <summary>How many events the read model has skipped in each partition.</summary>
    public int[] Skipped { get; init; } = [];

    /// <summary>The row of one partition, given the end of its journal.</summary>
    public ProjectionStatus On(PartitionId partition, JournalOffset head)
    {
        var checkpoint = At?[partition] ?? default;
        return Whole with
        {
            Partition = partition,
            Checkpoint = checkpoint,
            Head = head > checkpoint ? head : checkpoint,
            ParkedAt = Whole.ParkedAt?.Position.Partition == partition ? Whole.ParkedAt : null,
            Skipped = Skipped.ElementAtOrDefault(partition.Value),
            Order = Mark?.View ?? Whole.Order,
            HasLeftOrder = Mark is { HasLeft: true },
        };
    }
}
