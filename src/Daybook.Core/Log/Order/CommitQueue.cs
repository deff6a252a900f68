namespace Daybook.Core.Log;

/// <summary>The next record of a journal in a <see cref="CommitQueue"/>.</summary>
/// <param name="Partition">The journal.</param>
/// <param name="Sequence">The record's place.</param>
/// <param name="Step">Its role in a transaction.</param>
/// <param name="Transaction">That transaction.</param>
internal readonly record struct QueuedRecord(int Partition, SequenceNumber Sequence, TransactionStep Step, TransactionId Transaction)
{
    /// <summary>How many records it must follow: a decision those of its participants, and a commit its decision.</summary>
    public int Awaited { get; init; }

    /// <summary>Whether a repartitioning has placed it. Such records come first, and wait for nothing.</summary>
    public bool IsCopied { get; init; }

    /// <summary>Breaks ties before the partition does.</summary>
    public int Tie { get; init; }
}

/// <summary>Puts records into the order by command, for copies of a book: the least one that waits for no other comes next. Readers
/// follow the same rule, but need decoded events. Only records without numbers ever have to wait.</summary>
internal sealed class CommitQueue
{
    private readonly PriorityQueue<QueuedRecord, (bool, int, long, int, int)> _ready = new();
    private readonly List<QueuedRecord> _waiting = [];
    private readonly Dictionary<TransactionId, int> _undecided = [];

    /// <summary>Adds the next record of a journal, whose previous one was taken.</summary>
    public void Add(QueuedRecord record)
    {
        if (Waits(record))
            _waiting.Add(record);
        else
            _ready.Enqueue(record, KeyOf(record));
    }

    /// <summary>Takes the next record. If all wait for records that were not added, it takes the least of them.</summary>
    public bool TryTake(out QueuedRecord next)
    {
        if (!_ready.TryDequeue(out next, out _) && (_waiting is [] || !_waiting.Remove(next = _waiting.MinBy(KeyOf))))
            return false;
        if (next.IsCopied || next.Step is TransactionStep.None or TransactionStep.Ended)
            return true;
        if (next.Step == TransactionStep.Prepared)
            _undecided[next.Transaction] = _undecided.GetValueOrDefault(next.Transaction) + 1;
        else
            _undecided.Remove(next.Transaction);
        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            if (Waits(_waiting[i]))
                continue;
            Add(_waiting[i]);
            _waiting.RemoveAt(i);
        }
        return true;
    }

    private static (bool, int, long, int, int) KeyOf(QueuedRecord record) =>
        (!record.IsCopied, record.Sequence.Era, record.Sequence.Ticks, record.Tie, record.Partition);

    private bool Waits(QueuedRecord record) => record is { Awaited: > 0, IsCopied: false } && (record.Step == TransactionStep.Decided
        ? _undecided.GetValueOrDefault(record.Transaction) < record.Awaited
        : _undecided.ContainsKey(record.Transaction));
}
