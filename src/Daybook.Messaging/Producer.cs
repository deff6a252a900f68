namespace Daybook.Messaging;

/// <summary>Identifies the process that publishes one partition's events to a message broker.</summary>
/// <remarks>Each outlet has a separate producer for each partition: the partition's owner.</remarks>
/// <param name="Book">The id of the book.</param>
/// <param name="Outlet">The name that was passed to <c>AddOutlet</c> or <c>AddOrderedOutlet</c>.</param>
/// <param name="Partition">The partition whose events this producer publishes.</param>
/// <param name="Partitions">
/// The number of partitions in the book. The broker needs one ordered log, such as a Kafka partition, for each.
/// </param>
/// <param name="Epoch">The producer's fencing token: a number that increases whenever the partition gets a new owner.</param>
public sealed record Producer(Guid Book, string Outlet, PartitionId Partition, int Partitions, Epoch Epoch)
{
    /// <summary>
    /// The name that identifies this producer to the broker, so that the broker can reject an older producer with the same name.
    /// </summary>
    /// <remarks>It is unique to the book, outlet and partition, and stays the same when the owner changes.</remarks>
    public string Name => $"daybook-{Book:N}-{Outlet}-{Partition}";
}
