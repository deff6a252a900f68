using Daybook.Ledgers;

namespace Daybook.Releases.Accounts;

/// <summary>Leaves what a crash would: each ledger ends before its first entry that begins with a record of certain kinds. The book does
/// not notice, so it can be closed.</summary>
internal sealed class LossyLedgers(ILedgerStore store) : ILedgerStore
{
    /// <summary>After the entry's frame and the record's length.</summary>
    private const int KindAt = 36;

    public byte[] LostKinds { get; set; } = [];

    public int MaxEntryBytes => store.MaxEntryBytes;

    public bool OrdersAcrossLedgers => store.OrdersAcrossLedgers;

#if PREVIEW
    public async ValueTask<ILedgerWriter> CreateAsync(CancellationToken cancellationToken = default) =>
        new Writer(this, await store.CreateAsync(cancellationToken));
#else
    public async ValueTask<ILedgerWriter> CreateAsync(
        ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        new Writer(this, await store.CreateAsync(metadata, cancellationToken));
#endif

    public ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        store.OpenAsync(ledger, cancellationToken);

    public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        store.RecoverAsync(ledger, cancellationToken);

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        store.DeleteAsync(ledger, cancellationToken);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => store.ListAsync(cancellationToken);

    private sealed class Writer(LossyLedgers ledgers, ILedgerWriter writer) : ILedgerWriter
    {
        private int _lost;

        public LedgerId Id => writer.Id;

        public EntryId LastAddConfirmed => new(writer.LastAddConfirmed.Value + _lost);

        public Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry)
        {
            if (_lost == 0 && !ledgers.LostKinds.Contains(entry.Span[KindAt]))
                return writer.AppendAsync(entry);
            _lost++;
            return Task.FromResult(LastAddConfirmed);
        }

        public ValueTask CloseAsync(CancellationToken cancellationToken = default) => writer.CloseAsync(cancellationToken);

        public ValueTask DisposeAsync() => writer.DisposeAsync();
    }
}
