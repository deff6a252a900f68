namespace Daybook.Core.Rpc;

/// <summary>The transactions in doubt of a book.</summary>
/// <param name="Transactions">Each as often as partitions have prepared it.</param>
/// <param name="Silent">The partitions without an owner that could be asked.</param>
internal sealed record TransactionsReport(IReadOnlyList<PreparedReport> Transactions, IReadOnlyList<int> Silent);

/// <summary>A transaction in doubt, as the dashboard and the <c>daybook</c> tool have it in JSON.</summary>
/// <param name="Transaction">Its id: partition and epoch of its coordinator, and a number.</param>
/// <param name="Partition">The partition that prepared it.</param>
/// <param name="Coordinator">The partition that decides.</param>
/// <param name="IsCommitted">Whether the coordinator has recorded a commit; null while it has no owner that could be asked. Without a
/// commit it is aborted once no owner of that epoch is left.</param>
/// <param name="Streams">What it holds locked.</param>
internal sealed record PreparedReport(string Transaction, int Partition, int Coordinator, bool? IsCommitted, IReadOnlyList<string> Streams);
