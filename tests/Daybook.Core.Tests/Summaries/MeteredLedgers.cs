using System.Runtime.CompilerServices;
using Daybook.Ledgers;
using Daybook.Memory;

namespace Daybook.Core.Tests.Summaries;

/// <summary>Ledgers in memory that count the bytes that are read. Like the real stores, they read ahead.</summary>
internal sealed class MeteredLedgers : ILedgerStore
{
    private const int AheadBytes = 1 << 20;

    private long _read;

    public MemoryLedgerStore Inner { get; } = new();

    /// <summary>A ledger whose entries are returned with a flipped bit.</summary>
    public LedgerId? Damaged { get; set; }

    public int MaxEntryBytes => Inner.MaxEntryBytes;

    public bool OrdersAcrossLedgers => Inner.OrdersAcrossLedgers;

    /// <summary>The bytes that were read since the last call.</summary>
    public long TakeRead() => Interlocked.Exchange(ref _read, 0);

    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        Inner.CreateAsync(metadata, cancellationToken);

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        new Reader(await Inner.OpenAsync(ledger, cancellationToken), this);

    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        new Reader(await Inner.RecoverAsync(ledger, cancellationToken), this);

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        Inner.DeleteAsync(ledger, cancellationToken);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => Inner.ListAsync(cancellationToken);

    private sealed class Reader(ILedgerReader inner, MeteredLedgers store) : ILedgerReader
    {
        public LedgerId Id => inner.Id;

        public ReadOnlyMemory<byte> Metadata => inner.Metadata;

        public bool IsClosed => inner.IsClosed;

        public EntryId LastAddConfirmed => inner.LastAddConfirmed;

        public async ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default)
        {
            var read = await inner.ReadAsync(entry, cancellationToken);
            Interlocked.Add(ref store._read, read.Data.Length);
            if (store.Damaged != Id)
                return read;
            var damaged = read.Data.ToArray();
            damaged[^1] ^= 1;
            return read with { Data = damaged };
        }

        public async IAsyncEnumerable<LedgerEntry> ReadAsync(
            EntryId first, EntryId last, [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            for (var next = first; next <= last;)
            {
                var block = new List<LedgerEntry>();
                for (var bytes = 0; next <= last && bytes < AheadBytes; next = next.Next, bytes += block[^1].Data.Length)
                    block.Add(await ReadAsync(next, cancellationToken));
                foreach (var entry in block)
                    yield return entry;
            }
        }

        public ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default) =>
            inner.WaitAsync(entry, cancellationToken);
    }
}
