namespace Daybook.Core.Log;

/// <summary>
/// The entries that were added last, up to a fixed size. It is for entries that will probably be needed again soon, and would then come
/// from the ledger in many requests, one after the other. Safe for many threads.
/// </summary>
internal sealed class EntryCache
{
    private const int MostBytes = 256 * 1024;

    private readonly Lock _lock = new();
    private readonly Queue<JournalEntry> _order = [];
    private readonly Dictionary<(LedgerId, uint), JournalEntry> _entries = [];
    private volatile bool _isEmpty = true;
    private int _bytes;

    public int Bytes => Volatile.Read(ref _bytes);

    /// <summary>Takes an entry in, and lets go of the oldest when there are too many.</summary>
    public void Add(JournalEntry entry)
    {
        lock (_lock)
        {
            if (!_entries.TryAdd((entry.Ledger, entry.Entry), entry))
                return;
            _order.Enqueue(entry);
            for (_bytes += entry.Data.Length; _bytes > MostBytes; _bytes -= _order.Dequeue().Data.Length)
                _entries.Remove((_order.Peek().Ledger, _order.Peek().Entry));
            _isEmpty = false;
        }
    }

    /// <summary>Entries of one ledger, both ends included; null when one of them is not here.</summary>
    public List<JournalEntry>? Find(LedgerId ledger, uint first, uint last)
    {
        if (_isEmpty)
            return null;
        var found = new List<JournalEntry>((int)(last - first + 1));
        lock (_lock)
        {
            for (var at = first; at <= last; at++)
            {
                if (!_entries.TryGetValue((ledger, at), out var entry))
                    return null;
                found.Add(entry);
            }
        }
        return found;
    }

    public void Clear()
    {
        if (_isEmpty)
            return;
        lock (_lock)
        {
            _isEmpty = true;
            _order.Clear();
            _entries.Clear();
            _bytes = 0;
        }
    }
}
