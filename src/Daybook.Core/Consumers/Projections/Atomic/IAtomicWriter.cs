using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections;

/// <summary>
/// An optional interface for an <see cref="IProjectionWriter"/> that can write <see cref="ProjectionAttribute.Atomic"/> projections. One
/// runner claims every partition of such a projection with the same epoch, partition 0 first.
/// </summary>
public interface IAtomicWriter : IProjectionWriter
{
    /// <summary>Whether the projection is atomic. <see cref="IProjectionWriter.StartAsync"/> must fail with
    /// <see cref="ErrorCode.InvalidArgument"/> if the stored read model was written in the other way.</summary>
    bool IsAtomic { get; }

    /// <summary>Reads the <see cref="AtomicBatch.Position"/> of the last batch; empty if there was none. Called after the claims.</summary>
    ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken = default);

    /// <summary>Writes the rows, all checkpoints and the position in one transaction. When it fails with anything but the errors below, the
    /// batch may have been applied.</summary>
    /// <exception cref="DaybookException">Nothing was written. <see cref="ErrorCode.StaleEpoch"/>: another epoch has claimed partition 0.
    /// <see cref="ErrorCode.VersionMismatch"/>: the stored position is not <see cref="AtomicBatch.From"/>.</exception>
    /// <exception cref="PoisonEventException">The projection failed on an event; nothing was written.</exception>
    ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken = default);
}

/// <summary>Whole transactions of all partitions, for one atomic projection.</summary>
/// <param name="Whole">All events and skipped events; none has been applied. Its partition is 0, and its offsets are the sums of all
/// checkpoints.</param>
/// <param name="Checkpoints">How the checkpoints move, as batches without events: partition 0, then the others that move, in order.</param>
/// <param name="From">The stored position that the batch continues from; empty for the first batch.</param>
/// <param name="Position">The position to store. It is ASCII text of any length.</param>
public sealed record AtomicBatch(ProjectionBatch Whole, IReadOnlyList<ProjectionBatch> Checkpoints, string From, string Position)
{
    /// <summary>Completes when the batches that may share its transaction are queued; null if it is written alone.</summary>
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
