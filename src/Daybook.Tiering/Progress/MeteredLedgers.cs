using System.Runtime.CompilerServices;
using Daybook.Diagnostics;
using Daybook.Ledgers;

namespace Daybook.Tiering.Progress;

/// <summary>Counts the entries that are read from ledgers or appended to them.</summary>
internal sealed class MeteredLedgers(ILedgerStore inner, ProgressMeter meter) : ILedgerStore
{
    /// <summary>Counts each opening of a ledger too, for work that reads little of each.</summary>
    public bool CountsOpenings { get; init; }

    public int MaxEntryBytes => inner.MaxEntryBytes;

    public bool OrdersAcrossLedgers => inner.OrdersAcrossLedgers;

    public bool ListsLocally => inner.ListsLocally;

    public long? FreeBytes => inner.FreeBytes;

    public async ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default,
        CancellationToken cancellationToken = default) =>
        new Writer(await inner.CreateAsync(metadata, cancellationToken).ConfigureAwait(false), meter);

    public async ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        new Writer(await inner.CreateAtAsync(ledger, metadata, cancellationToken).ConfigureAwait(false), meter);

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        if (CountsOpenings)
            meter.Add();
        return new Reader(await inner.OpenAsync(ledger, cancellationToken).ConfigureAwait(false), meter);
    }

    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        new Reader(await inner.RecoverAsync(ledger, cancellationToken).ConfigureAwait(false), meter);

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        inner.DeleteAsync(ledger, cancellationToken);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => inner.ListAsync(cancellationToken);

    private sealed class Writer(ILedgerWriter inner, ProgressMeter meter) : ILedgerWriter
    {
        public LedgerId Id => inner.Id;

        public EntryId LastAddConfirmed => inner.LastAddConfirmed;

        public Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry)
        {
            meter.Add();
            return inner.AppendAsync(entry);
        }

        public ValueTask CloseAsync(CancellationToken cancellationToken = default) => inner.CloseAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }

    private sealed class Reader(ILedgerReader inner, ProgressMeter meter) : ForwardingLedgerReader(inner)
    {
        public override async IAsyncEnumerable<LedgerEntry> ReadAsync(EntryId first, EntryId last,
            [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            await foreach (var entry in base.ReadAsync(first, last, cancellationToken).ConfigureAwait(false))
            {
                meter.Add();
                yield return entry;
            }
        }
    }
}
