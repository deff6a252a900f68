using System.Collections.Concurrent;
using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Dashboard.Tests.Costs;

/// <summary>What an operation has read.</summary>
/// <param name="Bytes">The bytes of ledger entries.</param>
/// <param name="Records">The coordination records and listings. Each counts once, so that polling on a slow machine adds nothing.</param>
internal readonly record struct ReadCount(long Bytes, int Records);

/// <summary>Counts the reads from the stores of a folder.</summary>
internal sealed class ReadCounter
{
    private readonly ConcurrentDictionary<string, bool> _keys = new();
    private long _bytes;

    public ReadCount Count => new(Interlocked.Read(ref _bytes), _keys.Count);

    public void Reset()
    {
        _keys.Clear();
        Interlocked.Exchange(ref _bytes, 0);
    }

    /// <summary>Wraps a ledger store or a coordinator. The wrapper disposes of it.</summary>
    public object Wrap(object store) =>
        store is ILedgerStore ledgers ? new CountedLedgers(ledgers, this) : new CountedRecords((ICoordinator)store, this);

    public LedgerEntry Note(LedgerEntry entry)
    {
        Interlocked.Add(ref _bytes, entry.Data.Length);
        return entry;
    }

    public string NoteKey(string key)
    {
        _keys[key] = true;
        return key;
    }
}
