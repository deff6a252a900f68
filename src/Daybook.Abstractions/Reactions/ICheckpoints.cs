namespace Daybook.Reactions;

/// <summary>A read model store that can also save how far each reaction has got, next to its projections' checkpoints.</summary>
public interface ICheckpointSink
{
    /// <summary>Returns the checkpoints of the reaction with the given name. It does no I/O.</summary>
    /// <param name="name">At most 60 characters, beginning with <see cref="Projections.ProjectionId.ReactionPrefix"/>.</param>
    ICheckpoints Checkpoints(string name);

    /// <summary>
    /// Reads the progress of all reactions on all partitions, including those in other processes. The default returns an empty list, for
    /// sinks that serve one process.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask<IReadOnlyList<ReactionProgress>> ReadProgressAsync(CancellationToken cancellationToken = default) => new([]);
}

/// <summary>A reaction's progress through the events of one partition.</summary>
/// <param name="Name">The reaction's name, including <see cref="Projections.ProjectionId.ReactionPrefix"/>.</param>
/// <param name="Next">The position of the first record in the event log that the reaction has not handled.</param>
public readonly record struct ReactionProgress(string Name, Position Next);

/// <summary>Stores how far a reaction has read in each partition.</summary>
/// <remarks>Each checkpoint has an offset, and the epoch of the owner that may advance it.</remarks>
public interface ICheckpoints
{
    /// <summary>Makes the caller the only writer for a partition, and returns the offset to resume from.</summary>
    /// <remarks>
    /// The <paramref name="epoch"/> is the caller's fencing token: a number that increases with each new owner of the partition. In a
    /// persistent sink, the claim and the checkpoint survive a power failure.
    /// </remarks>
    /// <param name="partition">The partition.</param>
    /// <param name="epoch">The epoch of its owner.</param>
    /// <param name="first">The checkpoint of a partition that has none yet.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/> when a later owner has claimed it.
    /// <see cref="ErrorCode.OtherBook"/> when its checkpoint belongs to another book.</exception>
    ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, JournalOffset first,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Marks a reaction's stored progress as invalid because it is past the end of the event log (<paramref name="head"/>), after a restore
    /// or data loss.
    /// </summary>
    /// <remarks>
    /// <see cref="StartAsync"/> then fails with <see cref="ErrorCode.OtherBook"/>. The default implementation does nothing.
    /// </remarks>
    ValueTask DisownAsync(PartitionId partition, Epoch epoch, JournalOffset head, CancellationToken cancellationToken = default) =>
        ValueTask.CompletedTask;

    /// <summary>
    /// Saves a reaction's progress in a partition. Throws a <see cref="DaybookException"/> if a newer owner has taken over the partition.
    /// </summary>
    /// <remarks>
    /// The epoch is checked in the same statement. After any error other than a stale epoch, it may have advanced, so claim the partition
    /// again. A power failure may undo the latest advances.
    /// </remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/>: a later owner has claimed the partition;
    /// nothing was moved.</exception>
    ValueTask AdvanceAsync(PartitionId partition, Epoch epoch, JournalOffset from, JournalOffset next,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Records an event that an operator skipped, before the checkpoint moves past it. The call is idempotent. Default: records nothing.
    /// </summary>
    ValueTask SkipAsync(RecordedEvent skipped, CancellationToken cancellationToken = default) => ValueTask.CompletedTask;

    /// <summary>
    /// Returns how many of a partition's events an operator has skipped for this reaction. The default implementation returns 0.
    /// </summary>
    ValueTask<int> SkippedAsync(PartitionId partition, CancellationToken cancellationToken = default) => ValueTask.FromResult(0);

    /// <summary>Makes all checkpoint updates so far survive a power failure.</summary>
    ValueTask FlushAsync(CancellationToken cancellationToken = default);
}
