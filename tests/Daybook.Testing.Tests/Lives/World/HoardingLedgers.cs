using Daybook.Ledgers;

namespace Daybook.Testing.Tests.Lives;

/// <summary>A seeded leak: a store that acknowledges deletions and keeps the ledgers.</summary>
internal sealed class HoardingLedgers(ILedgerStore inner) : ILedgerStore
{
    public int MaxEntryBytes => inner.MaxEntryBytes;

    public bool OrdersAcrossLedgers => inner.OrdersAcrossLedgers;

    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        inner.CreateAsync(metadata, cancellationToken);

    public ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        inner.OpenAsync(ledger, cancellationToken);

    public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        inner.RecoverAsync(ledger, cancellationToken);

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) => default;

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => inner.ListAsync(cancellationToken);
}
