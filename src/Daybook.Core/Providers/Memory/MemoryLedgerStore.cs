using System.Collections.Concurrent;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Memory;

/// <summary>
/// Stores ledgers (append-only logs) in memory, for tests and as a reference for storage providers. Data lasts as long as this object, and
/// appends complete synchronously.
/// </summary>
/// <param name="ordersAcrossLedgers">
/// Whether the store reports that it orders appends across ledgers. In memory, that order costs nothing.
/// </param>
public sealed class MemoryLedgerStore(bool ordersAcrossLedgers = false) : ILedgerStore
{
    private readonly ConcurrentDictionary<LedgerId, MemoryLedger> _ledgers = new();
    private long _lastId = -1;

    /// <summary>The id before the next one that is given away.</summary>
    internal long LastLedger
    {
        init => _lastId = value;
    }

    /// <inheritdoc/>
    public int MaxEntryBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>The scheduler that resumes readers waiting for entries. Default: the thread pool.</summary>
    public Scheduler Scheduler { get; init; } = Scheduler.ThreadPool;

    /// <inheritdoc/>
    public bool OrdersAcrossLedgers => ordersAcrossLedgers;

    /// <inheritdoc/>
    public bool ListsLocally => true;

    /// <inheritdoc/>
    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        LedgerErrors.CheckMetadata(metadata);
        Interlocked.CompareExchange(ref _lastId, 0, -1); // its own ids begin with 1; a book from another store may bring ledger 0
        return ValueTask.FromResult<ILedgerWriter>(Create(new LedgerId(Interlocked.Increment(ref _lastId)), metadata));
    }

    /// <inheritdoc/>
    public async ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        LedgerErrors.CheckMetadata(metadata);
        for (var last = Interlocked.Read(ref _lastId); ; last = Interlocked.Read(ref _lastId))
        {
            if (ledger.Value <= last)
                throw LedgerErrors.IdTaken(ledger);
            if (Interlocked.CompareExchange(ref _lastId, ledger.Value, last) == last)
                return Create(ledger, metadata);
        }
    }

    /// <inheritdoc/>
    public ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return _ledgers.TryGetValue(ledger, out var found)
            ? ValueTask.FromResult<ILedgerReader>(found)
            : ValueTask.FromException<ILedgerReader>(LedgerErrors.NoSuchLedger(ledger));
    }

    /// <inheritdoc/>
    public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!_ledgers.TryGetValue(ledger, out var found))
            return ValueTask.FromException<ILedgerReader>(LedgerErrors.NoSuchLedger(ledger));
        found.Fence();
        return ValueTask.FromResult<ILedgerReader>(found);
    }

    /// <inheritdoc/>
    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_ledgers.TryRemove(ledger, out var found))
            found.Delete();
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) =>
        _ledgers.Keys.OrderBy(ledger => ledger.Value).ToAsyncEnumerable();

    private MemoryLedgerWriter Create(LedgerId id, ReadOnlyMemory<byte> metadata)
    {
        var ledger = new MemoryLedger(id, metadata.ToArray(), MaxEntryBytes, Scheduler);
        _ledgers[id] = ledger;
        return new MemoryLedgerWriter(ledger);
    }
}
