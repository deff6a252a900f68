namespace Daybook.Core.Log;

/// <summary>
/// Looks for the snapshots that replace expired events. They may have been written long after the events. If too many streams wait for
/// theirs at once, it reads the journal several times, each for one range of the hashes of their names.
/// </summary>
/// <param name="mostStreams">How many streams are in memory.</param>
internal sealed class ExpiredStates(long mostStreams)
{
    /// <summary>A stream takes 28 bytes, and three times that while the table grows.</summary>
    private const int HeapBytesPerStream = 256;

    /// <summary>The last expired version of streams that have no later snapshot.</summary>
    private readonly Dictionary<ulong, long> _missing = [];
    private ulong _first;
    private ulong _mask = ulong.MaxValue;

    public static ExpiredStates WithinHeap() => new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / HeapBytesPerStream);

    /// <summary>Whether a journal that ends at an offset still has all of them. Call it once.</summary>
    public async ValueTask<bool> AreKeptAsync(JournalReader journal, JournalOffset end, CancellationToken cancellationToken)
    {
        if (journal.Manifest.Ledgers.All(ledger => ledger.Rewritten is null))
            return true;
        do
        {
            await foreach (var entry in journal.ReadAsync(journal.Manifest.Start, end, cancellationToken).ConfigureAwait(false))
                Read(entry, end);
            _first = unchecked(_first + _mask + 1);
        }
        while (_missing.Count == 0 && _first != 0);
        return _missing.Count == 0;
    }

    private static ulong HashOf(ReadOnlySpan<byte> stream) => HeadKeys.Hash(stream, seed: 0);

    private bool IsInRange(ulong hash) => (hash & ~_mask) == _first;

    private void Read(JournalEntry entry, JournalOffset end)
    {
        var offset = entry.Frame.First;
        for (var cursor = entry.Records; cursor.MoveNext() && offset < end; offset = offset.Plus(1))
        {
            var record = cursor.Read();
            for (var groups = record.Groups; groups.Left > 0;)
            {
                if (groups.Next() is { HasExpired: true } group)
                    Add(HashOf(group.Stream), group.LastVersion);
            }
            if (record.IsSnapshot && HashOf(record.Snapshot.Stream) is var stream
                && _missing.TryGetValue(stream, out var last) && record.Snapshot.Version >= last)
                _missing.Remove(stream);
        }
    }

    private void Add(ulong stream, long version)
    {
        if (IsInRange(stream))
            _missing[stream] = version;
        if (_missing.Count <= mostStreams)
            return;
        _mask >>= 1;
        foreach (var other in _missing.Keys.Where(hash => !IsInRange(hash))) // a dictionary allows removals while it is enumerated
            _missing.Remove(other);
    }
}
