using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>
/// How many branches of each transaction the journals have. A merge needs it where the records cannot tell: after a truncation, and among
/// records that re-partitioning placed. The numbers of transactions are nearly dense, so it takes a few bytes for each.
/// </summary>
/// <remarks>
/// When Daybook 0.1.0 re-partitioned a book a second time, it stored some decisions as commands of their own, which only the command
/// id links to their prepared records. So prepared records count as orphans unless their transaction has a decision with events.
/// </remarks>
internal sealed class BranchCensus
{
    private const int PageBits = 7;
    private const int InPage = (1 << PageBits) - 1;
    private const int HasDecision = 1 << 30, HasDecidedEvents = 1 << 29, HasPreparedEvents = 1 << 28, Count = HasPreparedEvents - 1;

    private readonly Dictionary<TransactionId, int[]> _pages = [];
    private readonly Dictionary<CommandId, TransactionId> _orphans = [];
    private readonly Dictionary<TransactionId, TransactionId> _joined = [];

    /// <summary>Each pass must get all records before the next one is taken. Only orphans among copies need more than one.</summary>
    public IEnumerable<Action<JournalStep>> Passes(bool areCopies)
    {
        yield return Add;
        if (areCopies && _pages.Values.Any(page => Array.Exists(page, IsOrphan)))
            yield return FindOrphan;
        if (_orphans.Count > 0)
            yield return JoinOrphan;
    }

    /// <summary>Counts a prepared or decision record, and ignores others.</summary>
    public void Add(JournalStep branch)
    {
        if (!branch.IsBranch)
            return;
        if (!_pages.TryGetValue(PageOf(branch.Transaction), out var page))
            _pages.Add(PageOf(branch.Transaction), page = new int[InPage + 1]);
        ref var entry = ref page[branch.Transaction.Number & InPage];
        entry = (entry + 1) | branch switch
        {
            { Kind: TransactionStep.Prepared } => branch.Events.Count > 0 ? HasPreparedEvents : 0,
            { Events.Count: 0, LacksEvents: false } => HasDecision,
            _ => HasDecision | HasDecidedEvents,
        };
    }

    /// <summary>How many prepared and decision records a transaction has.</summary>
    public int BranchesOf(TransactionId transaction) => EntryOf(transaction) & Count;

    public bool IsDecided(TransactionId transaction) => (EntryOf(transaction) & HasDecision) != 0;

    /// <summary>The transaction that a record with events or a branch is counted for; null if the record stands alone.</summary>
    public TransactionId? TransactionOf(JournalStep step)
    {
        if (!step.IsBranch)
            return OrphanOf(step);
        // Records of epoch 0 stand for truncated events, and their ids repeat if a book is re-partitioned again.
        return step.Transaction.CoordinatorEpoch.Value == 0 ? null : _joined.GetValueOrDefault(step.Transaction, step.Transaction);
    }

    private static bool IsOrphan(int entry) => (entry & (HasPreparedEvents | HasDecidedEvents)) == HasPreparedEvents;

    private void FindOrphan(JournalStep step)
    {
        if (step is { IsBranch: true, Events: [var first, ..] } && IsOrphan(EntryOf(step.Transaction)))
            _orphans.TryAdd(first.Metadata.CommandId, step.Transaction);
    }

    private void JoinOrphan(JournalStep step)
    {
        if (OrphanOf(step) is { } orphan && (!step.IsBranch || (step.Transaction != orphan && _joined.TryAdd(step.Transaction, orphan))))
            _pages[PageOf(orphan)][orphan.Number & InPage] += step.IsBranch ? BranchesOf(step.Transaction) : 1;
    }

    private TransactionId? OrphanOf(JournalStep step) =>
        step.Events is [var first, ..] && _orphans.TryGetValue(first.Metadata.CommandId, out var orphan) ? orphan : null;

    private static TransactionId PageOf(TransactionId transaction) => transaction with { Number = transaction.Number >> PageBits };

    private int EntryOf(TransactionId transaction) =>
        _pages.TryGetValue(PageOf(transaction), out var page) ? page[transaction.Number & InPage] : 0;
}
