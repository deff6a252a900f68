using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>
/// How many branches of each transaction the journals have. A merge needs it where the records cannot tell: after a truncation, and among
/// records that re-partitioning placed. The numbers of transactions are nearly dense, so it takes a few bytes for each.
/// </summary>
internal sealed class BranchCensus
{
    private const int PageBits = 7;
    private const int InPage = (1 << PageBits) - 1;
    private const ushort HasDecision = 0x8000;

    private readonly Dictionary<TransactionId, ushort[]> _pages = [];

    /// <summary>Counts a prepared or decision record.</summary>
    public void Add(JournalStep branch)
    {
        if (!_pages.TryGetValue(PageOf(branch.Transaction), out var page))
            _pages.Add(PageOf(branch.Transaction), page = new ushort[InPage + 1]);
        ref var entry = ref page[branch.Transaction.Number & InPage];
        entry = (ushort)((entry + 1) | (branch.Kind == TransactionStep.Decided ? HasDecision : 0));
    }

    /// <summary>How many prepared and decision records a transaction has.</summary>
    public int BranchesOf(TransactionId transaction) => EntryOf(transaction) & ~HasDecision;

    public bool IsDecided(TransactionId transaction) => (EntryOf(transaction) & HasDecision) != 0;

    private static TransactionId PageOf(TransactionId transaction) => transaction with { Number = transaction.Number >> PageBits };

    private int EntryOf(TransactionId transaction) =>
        _pages.TryGetValue(PageOf(transaction), out var page) ? page[transaction.Number & InPage] : 0;
}
