namespace Daybook.Core.Log;

/// <summary>
/// The last few entries that an owner has appended, so that the sides of a transaction that was just accepted are found without reading
/// the ledger. They may not be durable yet. Safe for many threads.
/// </summary>
internal sealed class RecentEntries
{
    private const int MostEntries = 64;
    private const int MostBytes = 256 << 10;

    private readonly Lock _lock = new();
    private readonly List<JournalEntry> _entries = [];
    private int _bytes;

    public void Add(JournalEntry entry)
    {
        lock (_lock)
        {
            _entries.Add(entry);
            for (_bytes += entry.Data.Length; _entries.Count > MostEntries || _bytes > MostBytes; _entries.RemoveAt(0))
                _bytes -= _entries[0].Data.Length;
        }
    }

    /// <summary>The entry with a record; null if it is not here.</summary>
    public JournalEntry? Holding(JournalOffset offset) =>
        LastBefore(offset.Plus(1)) is { } entry && offset < entry.Frame.Next ? entry : null;

    /// <summary>The record by which this participant has committed a transaction; null if it is not here.</summary>
    public JournalOffset? CommitOf(TransactionId transaction)
    {
        for (var before = new JournalOffset(long.MaxValue); LastBefore(before) is { } entry; before = entry.Frame.First)
        {
            var (offset, isPrepared) = (entry.Frame.First, false);
            for (var cursor = entry.Records; cursor.MoveNext(); offset = offset.Plus(1))
            {
                var record = cursor.Read();
                if (record.Step == TransactionStep.Committed && record.Transaction == transaction)
                    return offset;
                isPrepared |= record.Step == TransactionStep.Prepared && record.Transaction == transaction;
            }
            if (isPrepared)
                break;
        }
        return null;
    }

    private JournalEntry? LastBefore(JournalOffset offset)
    {
        lock (_lock)
        {
            for (var i = _entries.Count - 1; i >= 0; i--)
            {
                if (_entries[i].Frame.First < offset)
                    return _entries[i];
            }
            return null;
        }
    }
}
