namespace Daybook.BookKeeper;

/// <summary>The address and status of a bookie (a BookKeeper storage server), as registered in ZooKeeper.</summary>
/// <param name="Id">The bookie's id.</param>
/// <param name="Host">The host that the bookie listens on.</param>
/// <param name="Port">The port that the bookie listens on.</param>
/// <param name="IsReadOnly">Whether the bookie only serves reads, for example because its disk is nearly full.</param>
/// <param name="Properties">Other properties that the bookie publishes, such as its version.</param>
public sealed record BookieInfo(BookieId Id, string Host, int Port, bool IsReadOnly, IReadOnlyDictionary<string, string> Properties);
