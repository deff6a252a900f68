using System.Runtime.CompilerServices;
using Daybook.Ledgers;
using Daybook.Memory;

namespace Daybook.Core.Tests.Streams;

/// <summary>Ledgers in memory that count how often one is opened, and how many entries are read.</summary>
internal sealed class CountingStore : ILedgerStore
{
    private readonly MemoryLedgerStore _inner = new();
    private int _read;
    private int _calls;

    internal int Read => Volatile.Read(ref _read);

    /// <summary>How many reads were requested. A range of entries is one.</summary>
    internal int Calls => Volatile.Read(ref _calls);

    internal List<LedgerId> Opened { get; } = [];

    public int MaxEntryBytes => _inner.MaxEntryBytes;

    public bool OrdersAcrossLedgers => _inner.OrdersAcrossLedgers;

    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        _inner.CreateAsync(metadata, cancellationToken);

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        lock (Opened)
            Opened.Add(ledger);
        return new CountingReader(await _inner.OpenAsync(ledger, cancellationToken), this);
    }

    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        new CountingReader(await _inner.RecoverAsync(ledger, cancellationToken), this);

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        _inner.DeleteAsync(ledger, cancellationToken);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => _inner.ListAsync(cancellationToken);

    private sealed class CountingReader(ILedgerReader inner, CountingStore store) : ILedgerReader
    {
        public LedgerId Id => inner.Id;

        public ReadOnlyMemory<byte> Metadata => inner.Metadata;

        public bool IsClosed => inner.IsClosed;

        public EntryId LastAddConfirmed => inner.LastAddConfirmed;

        public ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default)
        {
            Interlocked.Increment(ref store._calls);
            Interlocked.Increment(ref store._read);
            return inner.ReadAsync(entry, cancellationToken);
        }

        public async IAsyncEnumerable<LedgerEntry> ReadAsync(EntryId first, EntryId last,
            [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            Interlocked.Increment(ref store._calls);
            await foreach (var entry in inner.ReadAsync(first, last, cancellationToken))
            {
                Interlocked.Increment(ref store._read);
                yield return entry;
            }
        }

        public ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default) =>
            inner.WaitAsync(entry, cancellationToken);
    }
}
