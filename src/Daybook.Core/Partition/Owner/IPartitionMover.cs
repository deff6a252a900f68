namespace Daybook.Core.Partition;

/// <summary>Moves partitions of a book that is spread over several processes.</summary>
internal interface IPartitionMover
{
    /// <summary>Has a partition move to the process that owns another one. Returns when that is ordered;
    /// the partition serves until its new owner takes it over.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="beside">One that its new owner has now.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">It could not be ordered.</exception>
    ValueTask MoveAsync(PartitionId partition, PartitionId beside, CancellationToken cancellationToken);
}
