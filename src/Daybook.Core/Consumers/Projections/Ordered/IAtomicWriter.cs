using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections;

/// <summary>
/// Writes the events of all partitions to a read model in the book's order, with whole commands in each commit. A read model store
/// implements it to support projections that do not set <see cref="ProjectionOrder.ByPartition"/>.
/// </summary>
/// <remarks>One runner claims every partition of such a projection with the same epoch, partition 0 first.</remarks>
public interface IAtomicWriter : IProjectionWriter
{
    /// <summary>Whether all processes of the book write to the same read model, as on a database server. Default true.</summary>
    bool IsShared => true;

    /// <summary>
    /// Finds out whether the read model has one position for all partitions. The first call for a new read model decides that for all
    /// processes, in one transaction: it saves <paramref name="start"/> as the position, or else claims the partition.
    /// </summary>
    /// <param name="partition">A partition that the caller owns.</param>
    /// <param name="epoch">The epoch of its owner.</param>
    /// <param name="start">The position of a new read model; null if it is to be written by partition.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The saved position; null if the read model is written by partition.</returns>
    ValueTask<string?> ChooseOrderAsync(PartitionId partition, Epoch epoch, string? start, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads the position of the read model that queries use, which may be another copy than this one. A book compares it with the
    /// projection's order at startup. By default, it returns this copy's position, or null if that is empty.
    /// </summary>
    /// <returns>Empty if the read model is written by partition; null if that is not decided, or the book has only one.</returns>
    async ValueTask<string?> ReadCurrentPositionAsync(CancellationToken cancellationToken = default) =>
        await ReadPositionAsync(cancellationToken).ConfigureAwait(false) is [_, ..] position ? position : null;

    /// <summary>
    /// Reads the projection's saved progress, so that it can resume after the last batch of events that it applied. Returns that batch's
    /// <c>Position</c> string, or else the one that <see cref="ChooseOrderAsync"/> has saved, or else an empty string.
    /// </summary>
    /// <remarks>It is called after all partitions are claimed.</remarks>
    ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Applies a batch of events to the read model, and saves the projection's progress in the same transaction. Both the batch's
    /// <c>Checkpoints</c> and its <c>Position</c> must be saved.
    /// </summary>
    /// <remarks>After any error other than the documented ones, the batch may have been applied.</remarks>
    /// <exception cref="DaybookException">Nothing was written. <see cref="ErrorCode.StaleEpoch"/>: another epoch has claimed partition 0.
    /// <see cref="ErrorCode.VersionMismatch"/>: the stored position is not <see cref="AtomicBatch.From"/>.</exception>
    /// <exception cref="PoisonEventException">The projection failed on an event; nothing was written.</exception>
    ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken = default);
}

/// <summary>
/// A batch of events to write to a read model in one commit. It holds only whole transactions, so readers never see half of a transfer, for
/// example.
/// </summary>
/// <remarks>
/// No event in <see cref="Whole"/> has been applied yet. Its partition is 0, and its offsets are the sums of all checkpoints.
/// <see cref="Checkpoints"/> lists partition 0 first, then the other partitions whose checkpoints move, in order.
/// </remarks>
/// <param name="Whole">
/// The events to apply, merged from all of the book's partitions. It also lists the events that an operator skipped.
/// </param>
/// <param name="Checkpoints">
/// How far the projection will have read each partition after this batch. Save these offsets with the read model's changes. The items
/// contain no events.
/// </param>
/// <param name="From">
/// An opaque string that marks the projection's progress before this batch. It must equal the saved position.
/// </param>
/// <param name="Position">
/// An opaque ASCII string, of any length, that marks the projection's progress after this batch. Save it with the read model's changes.
/// </param>
public sealed record AtomicBatch(ProjectionBatch Whole, IReadOnlyList<ProjectionBatch> Checkpoints, string From, string Position)
{
    /// <summary>
    /// A task to await before writing, so that this batch can share a database transaction with others. Null if it is written alone.
    /// </summary>
    /// <remarks>It completes when the batches that may share the transaction are queued.</remarks>
    [Experimental("DAYBOOK900")]
    public Task? Gathered { get; init; }

    /// <summary>A cache that the read model store may use for this projection. Null unless a caller has waited for it.</summary>
    [Experimental("DAYBOOK900")]
    public DocumentCache? Documents { get; init; }

    /// <summary>
    /// Throws if another process has taken over the projection, or if this batch of events does not continue from the saved progress. Call
    /// it in the database transaction that writes the batch.
    /// </summary>
    /// <param name="projection">The projection.</param>
    /// <param name="claimed">The epoch that has claimed partition 0; null if none has.</param>
    /// <param name="stored">The stored position; null if the sink has lost it.</param>
    /// <exception cref="DaybookException">As for <see cref="IAtomicWriter.ApplyAsync"/>.</exception>
    public void Check(ProjectionId projection, Epoch? claimed, string? stored)
    {
        new CheckpointRules(projection).CheckOwner(Whole.Partition, Whole.Epoch, claimed);
        if (stored != From)
            throw new DaybookException(ErrorCode.VersionMismatch,
                $"A batch for projection {projection} does not continue from the position that its sink has stored.");
    }
}
