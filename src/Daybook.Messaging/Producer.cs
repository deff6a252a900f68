namespace Daybook.Messaging;

/// <summary>Identifies the process that publishes the events of one Daybook partition to a message broker, such as Kafka.</summary>
/// <remarks>Each outlet has a separate producer for each partition: the partition's owner.</remarks>
/// <param name="Book">The id of the book whose events are published to the message broker.</param>
/// <param name="Outlet">
/// The name under which the application registered this publishing of events to a message broker, such as <c>orders</c> in
/// <c>AddOutlet("orders", broker)</c>.
/// </param>
/// <param name="Partition">The Daybook partition whose events this producer publishes to the message broker.</param>
/// <param name="Partitions">
/// The number of partitions in the book. The broker needs one ordered log, such as a Kafka partition, for each.
/// </param>
/// <param name="Epoch">
/// A number that increases whenever another process takes over the Daybook partition. Use it as a fencing token, to reject messages from
/// the previous owner.
/// </param>
public sealed record Producer(Guid Book, string Outlet, PartitionId Partition, int Partitions, Epoch Epoch)
{
    /// <summary>
    /// The name that identifies this producer to the broker, so that the broker can reject an older producer with the same name.
    /// </summary>
    /// <remarks>It is unique to the book, outlet and partition, and stays the same when the owner changes.</remarks>
    public string Name => $"daybook-{Book:N}-{Outlet}-{Partition}";
}
