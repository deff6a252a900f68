namespace Daybook;

/// <summary>Describes why reading a book's transactions is blocked, on which partition, and since when.</summary>
/// <param name="Partition">The partition that is delaying the read of the book's next transaction.</param>
/// <param name="Since">When the wait began.</param>
/// <param name="Reason">A human-readable reason for the wait, for status pages and logs.</param>
public sealed record TransactionWait(PartitionId Partition, DateTimeOffset Since, string Reason);
