using Daybook.Ledgers;

namespace Daybook.Core.Tests.Engine;

/// <summary>Forwards only what every store must have. So, like a cluster, it does not list its ledgers locally.</summary>
internal class ForwardingLedgers(ILedgerStore inner) : ILedgerStore
{
    public int MaxEntryBytes => inner.MaxEntryBytes;

    public bool OrdersAcrossLedgers => inner.OrdersAcrossLedgers;

    public virtual ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
        inner.CreateAsync(metadata, cancellationToken);

    public virtual ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        inner.OpenAsync(ledger, cancellationToken);

    public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        inner.RecoverAsync(ledger, cancellationToken);

    public virtual ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        inner.DeleteAsync(ledger, cancellationToken);

    public virtual IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken) => inner.ListAsync(cancellationToken);
}
