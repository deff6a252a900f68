using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook.Tiering.Tests.Support;

/// <summary>A store in which ledgers for one purpose come late.</summary>
internal sealed class SlowLedgers(ILedgerStore inner, LedgerPurpose purpose) : ILedgerStore, IAsyncDisposable
{
    public TaskCompletionSource Begun { get; } = new();

    public TaskCompletionSource GoesOn { get; } = new();

    public bool IsCancelled { get; private set; }

    public int MaxEntryBytes => inner.MaxEntryBytes;

    public bool OrdersAcrossLedgers => inner.OrdersAcrossLedgers;

    public bool ListsLocally => inner.ListsLocally;

    public async ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default,
        CancellationToken cancellationToken = default)
    {
        if (LedgerOrigin.TryRead(metadata.Span) is { } origin && origin.Purpose == purpose
            && (origin.First.Value > 0 || purpose != LedgerPurpose.Journal))
        {
            Begun.TrySetResult();
            await GoesOn.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            IsCancelled = cancellationToken.IsCancellationRequested;
            cancellationToken.ThrowIfCancellationRequested();
        }
        return await inner.CreateAsync(metadata, cancellationToken);
    }

    public ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        inner.OpenAsync(ledger, cancellationToken);

    public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        inner.RecoverAsync(ledger, cancellationToken);

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        inner.DeleteAsync(ledger, cancellationToken);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => inner.ListAsync(cancellationToken);

    public ValueTask DisposeAsync() => ((IAsyncDisposable)inner).DisposeAsync();
}
