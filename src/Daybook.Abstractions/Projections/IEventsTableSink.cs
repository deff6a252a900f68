namespace Daybook.Projections;

/// <summary>A sink that can keep the events table. Its methods do no I/O.</summary>
internal interface IEventsTableSink
{
    /// <summary>The writer that inserts the <see cref="EventRow"/>s of batches, with their marks.</summary>
    /// <param name="projection">Its class has the <see cref="ProjectionAttribute"/>.</param>
    IProjectionWriter EventsWriter(object projection);

    /// <summary>The rows of that writer, or of another build of it.</summary>
    IEventRows RowsOf(IProjectionWriter build);
}

/// <summary>The stored rows of one build of the events table. Use it after the build has started.</summary>
internal interface IEventRows
{
    /// <summary>Reads the marks of a partition, and the offset of its first row; null if it has no row.</summary>
    ValueTask<(List<TableMark> Marks, JournalOffset? First)> ReadAsync(PartitionId partition, CancellationToken cancellationToken);

    /// <summary>Applies a revision in one transaction. After any failure, read the marks again.</summary>
    /// <exception cref="DaybookException">As for <see cref="TableRevision.Check"/>; nothing was written.</exception>
    ValueTask ReviseAsync(TableRevision revision, CancellationToken cancellationToken);

    /// <summary>Makes revisions durable, and removes the bytes of replaced rows from files that Daybook owns.</summary>
    /// <param name="isThorough">Whether to do so even if it delays other read models, and to fail if it cannot be done now.</param>
    ValueTask ScrubAsync(bool isThorough);
}

/// <summary>Makes the rows in a range of offsets equal to the given ones. Rows that are equal already stay untouched.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Epoch">The epoch of its owner.</param>
/// <param name="From">The first offset.</param>
/// <param name="To">The offset after the last.</param>
/// <param name="Rows">The rows that the range must have.</param>
internal sealed record TableRevision(PartitionId Partition, Epoch Epoch, JournalOffset From, JournalOffset To, IReadOnlyList<EventRow> Rows)
{
    /// <summary>Marks to delete. Each must exist.</summary>
    public required IReadOnlyCollection<TableMark> Removed { get; init; }

    /// <summary>Marks to add afterwards, unless they exist.</summary>
    public required IReadOnlyCollection<TableMark> Added { get; init; }

    /// <summary>Call it in the transaction, while the checkpoint is locked.</summary>
    /// <param name="projection">The table.</param>
    /// <param name="claimed">The epoch of the checkpoint.</param>
    /// <param name="checkpoint">Its offset.</param>
    /// <param name="removed">How many marks were deleted.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/>: another owner has claimed the partition.
    /// <see cref="ErrorCode.VersionMismatch"/>: the database has lost commits.</exception>
    public void Check(ProjectionId projection, Epoch claimed, JournalOffset checkpoint, int removed)
    {
        new CheckpointRules(projection).CheckOwner(Partition, Epoch, claimed);
        if (checkpoint < To || removed != Removed.Count)
            throw new DaybookException(ErrorCode.VersionMismatch,
                $"The database has lost commits of projection {projection} on partition {Partition} while its rows were being updated.");
    }
}
