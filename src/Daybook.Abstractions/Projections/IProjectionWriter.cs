namespace Daybook.Projections;

/// <summary>
/// Applies events to one projection's read model, and stores its progress. Storage providers implement it, and Daybook calls it.
/// </summary>
/// <remarks>A provider creates it from an <see cref="IDocumentProjection{TDocument}"/>.</remarks>
public interface IProjectionWriter
{
    /// <summary>The projection's name and version.</summary>
    ProjectionId Projection { get; }

    /// <summary>
    /// Identifies which copy of the read model this writer updates, because a rebuild can create a new copy next to the one in use. Copies
    /// are numbered from 1, which is the default.
    /// </summary>
    int Build => 1;

    /// <summary>
    /// Gives the caller the exclusive right to apply a partition's events to the read model, and returns the position to resume from.
    /// Throws <c>DaybookException</c> if a newer owner of the partition already has that right.
    /// </summary>
    /// <remarks>
    /// The <paramref name="epoch"/> is the caller's fencing token: a number that increases with each new owner of the partition.
    /// </remarks>
    /// <returns>The offset of the first record not yet applied.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/> when a later owner has claimed it.
    /// <see cref="ErrorCode.OtherBook"/> when its checkpoint belongs to another book.</exception>
    ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default);

    /// <summary>
    /// Marks the read model as invalid because it includes events that the book has since lost, for example in a restore.
    /// </summary>
    /// <remarks>
    /// The journal of <paramref name="partition"/> was restored or lost its end, and lacks the events from offset <paramref name="head"/>
    /// on. From then on <see cref="StartAsync"/> refuses it as <see cref="ErrorCode.OtherBook"/>, even once the journal has grown past the
    /// checkpoint. Called after <see cref="StartAsync"/>. Default: does nothing, for a sink that does not outlive its process.
    /// </remarks>
    ValueTask DisownAsync(PartitionId partition, Epoch epoch, JournalOffset head, CancellationToken cancellationToken = default) =>
        ValueTask.CompletedTask;

    /// <summary>Returns how many of a partition's events are missing from the read model because an operator skipped them.</summary>
    /// <remarks>Called after <see cref="StartAsync"/>. Default: 0.</remarks>
    ValueTask<int> SkippedAsync(PartitionId partition, CancellationToken cancellationToken = default) => ValueTask.FromResult(0);

    /// <summary>Applies a batch of events to the read model, and saves the position to resume from in the same transaction.</summary>
    /// <remarks>
    /// That transaction also stores the epoch. Events before the checkpoint are ignored, so a batch may be delivered again. After any error
    /// other than the documented ones, the batch may have been applied: start again from <see cref="StartAsync"/>.
    /// </remarks>
    /// <param name="batch">The batch.</param>
    /// <param name="cancellationToken">Cancels the call until the batch starts being written, and has no effect after that.</param>
    /// <exception cref="DaybookException">
    /// Nothing was written. <see cref="ErrorCode.StaleEpoch"/>: a later owner has claimed the partition, or this one never did; stop.
    /// <see cref="ErrorCode.VersionMismatch"/>: the batch starts after the checkpoint and would leave a gap; start again.
    /// </exception>
    /// <exception cref="PoisonEventException">The projection failed on an event: nothing was written, park there.</exception>
    ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default);

    /// <summary>
    /// Tells the read model store that the projection has applied a partition's existing events. The store uses this to decide when it can
    /// delete older versions of the read model.
    /// </summary>
    /// <remarks>
    /// A sink keeps an older version for rollback, and may drop it once every partition that contributed to it has caught up. This may be
    /// called repeatedly.
    /// </remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/>: a later owner has claimed the partition; stop.</exception>
    ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default);

    /// <summary>
    /// Flushes all applied changes to disk, so that they survive a power failure. An in-memory store has nothing to flush.
    /// </summary>
    /// <remarks>
    /// It is called before journal records are truncated, because they cannot be applied again afterwards. If it fails, their durability is
    /// unknown.
    /// </remarks>
    ValueTask FlushAsync(CancellationToken cancellationToken = default);
}
