namespace Daybook.Projections;

/// <summary>
/// A writer that starts an ordered build in a fixed number of transactions, however many partitions the book has. Any other writer gets
/// the calls of <see cref="IProjectionWriter"/> for each partition.
/// </summary>
internal interface IBulkClaims
{
    /// <summary>Claims all partitions, the first one first, or none of them. It fails as <see cref="IProjectionWriter.StartAsync"/> does.
    /// </summary>
    /// <returns>The checkpoint and the number of skipped events of each partition.</returns>
    ValueTask<(JournalOffset[] Offsets, int[] Skipped)> StartAllAsync(int partitions, Epoch epoch, CancellationToken cancellationToken);

    /// <summary>Does what <see cref="IProjectionWriter.CaughtUpAsync"/> does, for several partitions in ascending order.</summary>
    ValueTask CaughtUpAsync(PartitionId[] partitions, Epoch epoch, CancellationToken cancellationToken);
}
