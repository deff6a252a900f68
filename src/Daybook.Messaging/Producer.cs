namespace Daybook.Messaging;

/// <summary>Identifies the publisher of a broker's log: the owner of one partition, for one outlet.</summary>
/// <param name="Book">The id of the book.</param>
/// <param name="Outlet">The name of the outlet.</param>
/// <param name="Partition">The partition whose events it publishes.</param>
/// <param name="Partitions">How many partitions the book has, and so how many logs are needed.</param>
/// <param name="Epoch">The epoch of the partition's owner.</param>
public sealed record Producer(Guid Book, string Outlet, PartitionId Partition, int Partitions, Epoch Epoch)
{
    /// <summary>
    /// The producer name that the broker uses for fencing. It is unique to the book, outlet and partition, and stays the same when the
    /// owner changes.
    /// </summary>
    public string Name => $"daybook-{Book:N}-{Outlet}-{Partition}";
}
