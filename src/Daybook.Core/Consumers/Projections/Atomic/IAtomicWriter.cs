using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections;

/// <summary>
/// An optional interface for an <see cref="IProjectionWriter"/> that can apply all events of a transaction together, even across
/// partitions. Projections marked <see cref="ProjectionAttribute.Atomic"/> need it.
/// </summary>
/// <remarks>One runner claims every partition of such a projection with the same epoch, partition 0 first.</remarks>
public interface IAtomicWriter : IProjectionWriter
{
    /// <summary>Whether the projection applies all events of a transaction together, even across partitions.</summary>
    /// <remarks>
    /// <see cref="IProjectionWriter.StartAsync"/> must fail with <see cref="ErrorCode.InvalidArgument"/> if the stored read model was
    /// written in the other way.
    /// </remarks>
    bool IsAtomic { get; }

    /// <summary>Reads the stored <see cref="AtomicBatch.Position"/> to resume from. It is empty if no batch has been applied.</summary>
    /// <remarks>It is called after all partitions are claimed.</remarks>
    ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken = default);

    /// <summary>Applies a batch of events, writing the rows, all checkpoints and the position in one transaction.</summary>
    /// <remarks>After any error other than the documented ones, the batch may have been applied.</remarks>
    /// <exception cref="DaybookException">Nothing was written. <see cref="ErrorCode.StaleEpoch"/>: another epoch has claimed partition 0.
    /// <see cref="ErrorCode.VersionMismatch"/>: the stored position is not <see cref="AtomicBatch.From"/>.</exception>
    /// <exception cref="PoisonEventException">The projection failed on an event; nothing was written.</exception>
    ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken = default);
}

/// <summary>A batch of complete transactions from all partitions, which an atomic projection applies in one commit.</summary>
/// <remarks>
/// No event in <see cref="Whole"/> has been applied yet. Its partition is 0, and its offsets are the sums of all checkpoints.
/// <see cref="Checkpoints"/> lists partition 0 first, then the other partitions whose checkpoints move, in order.
/// </remarks>
/// <param name="Whole">The events of all partitions, including skipped ones, merged into one batch.</param>
/// <param name="Checkpoints">
/// The projection's new progress (checkpoints) to store. Each item is a batch without events, for one partition.
/// </param>
/// <param name="From">The stored position that the batch continues from; empty for the first batch.</param>
/// <param name="Position">The position to store. It is ASCII text of any length.</param>
public sealed record AtomicBatch(ProjectionBatch Whole, IReadOnlyList<ProjectionBatch> Checkpoints, string From, string Position)
{
    /// <summary>
    /// A task to await before writing, so that this batch can share a database transaction with others. Null if it is written alone.
    /// </summary>
    /// <remarks>It completes when the batches that may share the transaction are queued.</remarks>
    [Experimental("DAYBOOK900")]
    public Task? Gathered { get; init; }

    /// <summary>Checks that the batch may be applied. Call it in the transaction that writes the batch.</summary>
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
