namespace Daybook.Core.Partition;

/// <summary>Asks for the transactions that a partition has prepared and does not know the end of.</summary>
/// <param name="asksAgain">Whether their coordinators are also asked for the end now, and not at the next check.</param>
internal sealed class InDoubtRequest(bool asksAgain) : InspectRequest<InDoubtReport>(partition => partition.InDoubt(asksAgain));

/// <summary>What a partition knows of transactions that are under way.</summary>
/// <param name="Prepared">Those that it has prepared.</param>
/// <param name="Committed">Those that it has committed as their coordinator, and that a participant may not have heard of.</param>
internal sealed record InDoubtReport(IReadOnlyList<InDoubtTransaction> Prepared, IReadOnlyList<TransactionId> Committed);

/// <summary>A prepared transaction.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Streams">The streams that it holds.</param>
internal sealed record InDoubtTransaction(TransactionId Id, IReadOnlyList<string> Streams);
