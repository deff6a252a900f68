using Daybook.Ledgers;

namespace Daybook.Tiering.Tests.Support;

/// <summary>Counts how often ledgers are opened.</summary>
internal sealed class CountedLedgers(ILedgerStore inner) : ILedgerStore
{
    private int _opened;

    public int MaxEntryBytes => inner.MaxEntryBytes;

    public bool OrdersAcrossLedgers => inner.OrdersAcrossLedgers;

    public bool ListsLocally => inner.ListsLocally;

    public int Opened => _opened;

    /// <summary>Runs before a ledger is opened.</summary>
    public Func<LedgerId, Task>? Opening { get; init; }

    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        inner.CreateAsync(metadata, cancellationToken);

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        Interlocked.Increment(ref _opened);
        await (Opening?.Invoke(ledger) ?? Task.CompletedTask);
        return await inner.OpenAsync(ledger, cancellationToken);
    }

    public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        inner.RecoverAsync(ledger, cancellationToken);

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        inner.DeleteAsync(ledger, cancellationToken);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => inner.ListAsync(cancellationToken);
}
