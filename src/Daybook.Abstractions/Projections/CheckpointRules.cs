namespace Daybook.Projections;

/// <summary>
/// The fencing rules that every sink applies to the checkpoints of a projection or reaction (invariant F2). A sink reads the checkpoint,
/// checks it here and writes it, all in one transaction.
/// </summary>
internal readonly struct CheckpointRules(ProjectionId projection)
{
    /// <summary>An owner may claim a partition unless a later one has.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/>.</exception>
    public void CheckClaim(PartitionId partition, Epoch epoch, Epoch claimed)
    {
        if (claimed > epoch)
            throw Stale(partition, epoch, claimed);
    }

    /// <summary>Only the owner that claimed a partition last may write to it. <paramref name="claimed"/> is null if none has.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/>.</exception>
    public void CheckOwner(PartitionId partition, Epoch epoch, Epoch? claimed)
    {
        if (claimed != epoch)
            throw Stale(partition, epoch, claimed ?? default);
    }

    /// <summary>The owner may move a checkpoint only from where it last saw it.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/>.</exception>
    public void CheckAdvance(PartitionId partition, Epoch epoch, JournalOffset from, Epoch? claimed, JournalOffset checkpoint)
    {
        if (claimed != epoch || checkpoint != from)
            throw Stale(partition, epoch, claimed ?? default);
    }

    /// <summary>A batch must come from the owner and leave no gap. It may repeat records before the checkpoint.</summary>
    /// <returns>Whether it has records that are not applied yet.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/>, or <see cref="ErrorCode.VersionMismatch"/> for a
    /// gap.</exception>
    public bool CheckBatch(ProjectionBatch batch, Epoch? claimed, JournalOffset checkpoint)
    {
        CheckOwner(batch.Partition, batch.Epoch, claimed);
        return batch.First <= checkpoint ? batch.Next > checkpoint : throw Gap(batch, checkpoint);
    }

    public DaybookException Stale(PartitionId partition, Epoch epoch, Epoch claimed) => new(ErrorCode.StaleEpoch,
        $"Projection {projection} on partition {partition} is claimed by epoch {claimed}; epoch {epoch} must stop.");

    public DaybookException Gap(ProjectionBatch batch, JournalOffset checkpoint) => new(ErrorCode.VersionMismatch,
        $"A batch for projection {projection} starts at {batch.First} of partition {batch.Partition}, past its checkpoint {checkpoint}.");
}
