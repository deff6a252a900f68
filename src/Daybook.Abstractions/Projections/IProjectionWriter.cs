namespace Daybook.Projections;

/// <summary>
/// Writes one projection to one sink, on behalf of the projection runner. A provider creates it from an
/// <see cref="IDocumentProjection{TDocument}"/>.
/// </summary>
public interface IProjectionWriter
{
    /// <summary>The projection's name and version.</summary>
    ProjectionId Projection { get; }

    /// <summary>The build number, from 1. A sink may keep several builds of one projection version.</summary>
    int Build => 1;

    /// <summary>Claims a partition for <paramref name="epoch"/> and reads its checkpoint.</summary>
    /// <returns>The offset of the first record not yet applied.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/> when a later owner has claimed it.
    /// <see cref="ErrorCode.OtherBook"/> when its checkpoint belongs to another book.</exception>
    ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default);

    /// <summary>
    /// Records that the read model holds events of <paramref name="partition"/> from offset <paramref name="head"/> on that the journal
    /// lacks, because the journal was restored or lost its end. From then on <see cref="StartAsync"/> refuses it as
    /// <see cref="ErrorCode.OtherBook"/>, even once the journal has grown past the checkpoint. Called after <see cref="StartAsync"/>.
    /// Default: does nothing, for a sink that does not outlive its process.
    /// </summary>
    ValueTask DisownAsync(PartitionId partition, Epoch epoch, JournalOffset head, CancellationToken cancellationToken = default) =>
        ValueTask.CompletedTask;

    /// <summary>How many events its read model lacks on a partition because an operator skipped them. Called after
    /// <see cref="StartAsync"/>. Default: 0.</summary>
    ValueTask<int> SkippedAsync(PartitionId partition, CancellationToken cancellationToken = default) => ValueTask.FromResult(0);

    /// <summary>
    /// Applies a batch: rows, checkpoint and epoch in one transaction. Events before the checkpoint are ignored, so a batch may be
    /// delivered again. When it fails with anything but the errors below, it may have been applied: start again from
    /// <see cref="StartAsync"/>.
    /// </summary>
    /// <param name="batch">The batch.</param>
    /// <param name="cancellationToken">Cancels the call until the batch starts being written, and has no effect after that.</param>
    /// <exception cref="DaybookException">
    /// Nothing was written. <see cref="ErrorCode.StaleEpoch"/>: a later owner has claimed the partition, or this one never did; stop.
    /// <see cref="ErrorCode.VersionMismatch"/>: the batch starts after the checkpoint and would leave a gap; start again.
    /// </exception>
    /// <exception cref="PoisonEventException">The projection failed on an event: nothing was written, park there.</exception>
    ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reports that the projection has caught up on a partition. A sink keeps an older version for rollback, and may drop it once every
    /// partition that contributed to it has caught up. This may be called repeatedly.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/>: a later owner has claimed the partition; stop.</exception>
    ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default);

    /// <summary>
    /// Makes all applied batches survive a power failure, if the sink is persistent. It is called before journal records are truncated,
    /// because they cannot be applied again afterwards. If it fails, their durability is unknown.
    /// </summary>
    ValueTask FlushAsync(CancellationToken cancellationToken = default);
}
