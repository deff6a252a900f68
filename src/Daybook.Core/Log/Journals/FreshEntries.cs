namespace Daybook.Core.Log;

/// <summary>
/// What an owner has appended last, for readers at the end of its journal: they need not read it back from the ledger. While nobody waits
/// there, nothing is copied. When readers are slow and there is too much, they are sent to the ledger. Safe for many threads.
/// </summary>
internal sealed class FreshEntries
{
    private const int MostPassed = 512;

    private readonly Lock _lock = new();
    private readonly Queue<JournalEntry> _entries = [];
    private readonly Dictionary<JournalOffset, JournalEntry> _byOffset = [];
    private volatile bool _isWanted;
    private RecentEntries? _recent;
    private int _bytes;

    public int MostBytes { get; private set; } = 4 << 20;

    public int Bytes => _bytes;

    /// <summary>The last entries, even if readers have passed them. They are kept only from the first use on.</summary>
    public RecentEntries Recent => LazyInitializer.EnsureInitialized(ref _recent, static () => new RecentEntries());

    /// <summary>Takes an entry in when somebody wants it. Called in the order of the entries;
    /// the bytes are copied before it returns.</summary>
    public void Offer(EntryBuilder entry, Epoch epoch)
    {
        if (!_isWanted)
            return;
        var copy = new JournalEntry(entry.Ledger, entry.Entry, new EntryFrame(epoch, entry.First, entry.Count), entry.Bytes.ToArray());
        lock (_lock)
        {
            _entries.Enqueue(copy);
            _byOffset[entry.First] = copy;
            _recent?.Add(copy);
            _bytes += copy.Data.Length;
            if (_bytes > MostBytes)
                Clear();
        }
    }

    public void Resize(int mostBytes)
    {
        lock (_lock)
        {
            MostBytes = mostBytes;
            if (_bytes > mostBytes)
                Clear();
        }
    }

    /// <summary>Sends the readers to the ledger.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            (_isWanted, _recent) = (false, null);
            _entries.Clear();
            _byOffset.Clear();
            _bytes = 0;
        }
    }

    /// <summary>A reader has reached the end.</summary>
    public void Want() => _isWanted = true;

    /// <summary>The entry that begins at an offset; null when it is not here. Some before it stay for slower readers.</summary>
    public JournalEntry? Take(JournalOffset first)
    {
        if (!_isWanted)
            return null;
        lock (_lock)
        {
            while ((_bytes > MostBytes / 4 || _entries.Count > MostPassed) && _entries.TryPeek(out var oldest)
                && oldest.Frame.First < first)
            {
                _byOffset.Remove(_entries.Dequeue().Frame.First);
                _bytes -= oldest.Data.Length;
            }
            return _byOffset.TryGetValue(first, out var entry) ? entry : null;
        }
    }
}
