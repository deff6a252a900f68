namespace Daybook.Reactions;

/// <summary>
/// Implemented by read model stores that can also save how far each reaction (side-effect handler) has read, so that it resumes there.
/// </summary>
public interface ICheckpointSink
{
    /// <summary>
    /// Returns the object that loads and saves how far the named reaction has read the book's events. This call does no I/O.
    /// </summary>
    /// <param name="name">At most 60 characters, beginning with <see cref="Projections.ProjectionId.ReactionPrefix"/>.</param>
    ICheckpoints Checkpoints(string name);

    /// <summary>Returns how far every reaction has read in each partition, including reactions in other processes.</summary>
    /// <remarks>The default implementation returns an empty list, which suits stores that only one process uses.</remarks>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask<IReadOnlyList<ReactionProgress>> ReadProgressAsync(CancellationToken cancellationToken = default) => new([]);
}

/// <summary>How far a reaction, which runs side effects for events, has read in one of the book's partitions.</summary>
/// <param name="Name">The reaction's name with the prefix <c>reaction:</c>, such as <c>reaction:send-email</c>.</param>
/// <param name="Next">The position from which the reaction continues reading its partition's events.</param>
public readonly record struct ReactionProgress(string Name, Position Next);

/// <summary>Stores how far a reaction has read in each partition.</summary>
/// <remarks>Each checkpoint has an offset, and the epoch of the owner that may advance it.</remarks>
public interface ICheckpoints
{
    /// <summary>
    /// Returns the offset at which a reaction resumes reading a partition's events. From then on, the partition's former owners can no
    /// longer save the reaction's progress.
    /// </summary>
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
    /// Marks a reaction's saved progress as invalid because it counts events that the book no longer has, as after restoring an older
    /// backup.
    /// </summary>
    /// <remarks>
    /// <paramref name="head"/> is the current end of the partition's event log. <see cref="StartAsync"/> then fails with
    /// <see cref="ErrorCode.OtherBook"/>. The default implementation does nothing.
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

    /// <summary>Records that an operator told the reaction to skip an event. The default implementation does nothing.</summary>
    /// <remarks>It is called before the saved progress moves past the event, and must be idempotent.</remarks>
    ValueTask SkipAsync(RecordedEvent skipped, CancellationToken cancellationToken = default) => ValueTask.CompletedTask;

    /// <summary>
    /// Returns how many of a partition's events an operator has skipped for this reaction. The default implementation returns 0.
    /// </summary>
    ValueTask<int> SkippedAsync(PartitionId partition, CancellationToken cancellationToken = default) => ValueTask.FromResult(0);

    /// <summary>Flushes the reaction's saved progress to disk, so that it survives a power failure.</summary>
    ValueTask FlushAsync(CancellationToken cancellationToken = default);
}
