using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// Numbers by key, with which a re-partitioning recognizes the copies of a record. There may be one for every command, so they are stored
/// as the versions of stream heads: what exceeds a limit moves into runs in temporary ledgers of the new book.
/// </summary>
internal sealed class CopyNotes : IDisposable
{
    /// <summary>A run whose end is 0 would count as incomplete.</summary>
    private static readonly JournalOffset s_end = new(1);

    private readonly StreamTable _table = new();
    private readonly TargetHeads _store;
    private readonly HeadIndexer _runs;

    /// <param name="ledgers">Where the runs go.</param>
    /// <param name="origin">The metadata of their ledgers.</param>
    /// <param name="memory">Bounds the reads of the runs.</param>
    /// <param name="limit">How many changed notes stay in memory. The default takes about 3 MB.</param>
    public CopyNotes(ILedgerStore ledgers, LedgerOrigin origin, HeadMemory memory, int limit = 8192)
    {
        _store = new TargetHeads(ledgers, origin);
        _runs = new HeadIndexer(_store, memory);
        _table.Changes.Limit = limit;
    }

    /// <summary>How many notes are in memory.</summary>
    public int Count => _table.Count;

    /// <summary>A note whose key was passed to the last <see cref="LoadAsync"/>; 0 if it was never set.</summary>
    public long this[string key]
    {
        get => Math.Max(0, _table.GetOrAdd(key).Version - 1);
        set
        {
            var head = _table.GetOrAdd(key);
            head.Version = value + 1; // the table would drop version 0, and a run might have an older value
            _table.Changes.Add(head);
        }
    }

    /// <summary>Makes room, and looks up the notes that are needed next. It asks for their keys only if there are runs.</summary>
    public async ValueTask LoadAsync(Func<IEnumerable<string>> keys, CancellationToken cancellationToken)
    {
        if (_table.Changes.IsDue)
            await _runs.SpillAsync(_table, s_end, cancellationToken).ConfigureAwait(false);
        if (_table.IsPartial)
            await _runs.Open.ResolveAsync(_table, keys(), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes the runs. After a failure, the next attempt does that.</summary>
    public async ValueTask DeleteAsync(CancellationToken cancellationToken)
    {
        foreach (var run in _store.Manifest.SideLedgers)
            await _store.Ledgers.DeleteAsync(run.Ledger, cancellationToken).ConfigureAwait(false);
    }

    public void Dispose() => _runs.Dispose();
}
