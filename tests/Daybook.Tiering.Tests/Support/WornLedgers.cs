using Daybook.Ledgers;
using Daybook.Memory;

namespace Daybook.Tiering.Tests.Support;

/// <summary>Ledgers in memory that count the bytes that are read, and return some entries with a flipped bit.</summary>
internal sealed class WornLedgers : ILedgerStore
{
    private long _read;

    public ILedgerStore Intact { get; } = new MemoryLedgerStore();

    public Func<LedgerId, long, bool> IsDamaged { get; set; } = (_, _) => false;

    public long BytesRead => Interlocked.Read(ref _read);

    public int MaxEntryBytes => Intact.MaxEntryBytes;

    public bool OrdersAcrossLedgers => Intact.OrdersAcrossLedgers;

    public bool ListsLocally => Intact.ListsLocally;

    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        Intact.CreateAsync(metadata, cancellationToken);

    public ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        Intact.CreateAtAsync(ledger, metadata, cancellationToken);

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        new Reader(this, await Intact.OpenAsync(ledger, cancellationToken));

    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        new Reader(this, await Intact.RecoverAsync(ledger, cancellationToken));

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        Intact.DeleteAsync(ledger, cancellationToken);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => Intact.ListAsync(cancellationToken);

    private sealed class Reader(WornLedgers store, ILedgerReader inner) : ILedgerReader
    {
        public LedgerId Id => inner.Id;

        public ReadOnlyMemory<byte> Metadata => inner.Metadata;

        public bool IsClosed => inner.IsClosed;

        public EntryId LastAddConfirmed => inner.LastAddConfirmed;

        public ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default) =>
            inner.WaitAsync(entry, cancellationToken);

        public async ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default) =>
            Pass(await inner.ReadAsync(entry, cancellationToken));

        public IAsyncEnumerable<LedgerEntry> ReadAsync(EntryId first, EntryId last, CancellationToken cancellationToken = default) =>
            inner.ReadAsync(first, last, cancellationToken).Select(Pass);

        private LedgerEntry Pass(LedgerEntry entry)
        {
            Interlocked.Add(ref store._read, entry.Data.Length);
            if (!store.IsDamaged(Id, entry.Id.Value))
                return entry;
            var data = entry.Data.ToArray();
            data[^1] ^= 1;
            return entry with { Data = data };
        }
    }
}
