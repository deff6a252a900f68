using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Dashboard.Tests.Costs;

internal sealed class CountedLedgers(ILedgerStore inner, ReadCounter counter) : ILedgerStore, IAsyncDisposable
{
    public int MaxEntryBytes => inner.MaxEntryBytes;

    public bool OrdersAcrossLedgers => inner.OrdersAcrossLedgers;

    public bool ListsLocally => inner.ListsLocally;

    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
        inner.CreateAsync(metadata, cancellationToken);

    public ValueTask<ILedgerWriter> CreateAtAsync(LedgerId ledger, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
        inner.CreateAtAsync(ledger, metadata, cancellationToken);

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        new Reader(await inner.OpenAsync(ledger, cancellationToken), counter);

    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        new Reader(await inner.RecoverAsync(ledger, cancellationToken), counter);

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken) => inner.DeleteAsync(ledger, cancellationToken);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken) => inner.ListAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        if (inner is IAsyncDisposable writable)
            await writable.DisposeAsync();
        else
            ((IDisposable)inner).Dispose();
    }

    private sealed class Reader(ILedgerReader ledger, ReadCounter reads) : ILedgerReader
    {
        public LedgerId Id => ledger.Id;

        public ReadOnlyMemory<byte> Metadata => ledger.Metadata;

        public bool IsClosed => ledger.IsClosed;

        public EntryId LastAddConfirmed => ledger.LastAddConfirmed;

        public async ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken) =>
            reads.Note(await ledger.ReadAsync(entry, cancellationToken));

        public IAsyncEnumerable<LedgerEntry> ReadAsync(EntryId first, EntryId last, CancellationToken cancellationToken) =>
            ledger.ReadAsync(first, last, cancellationToken).Select(reads.Note);

        public ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken) => ledger.WaitAsync(entry, cancellationToken);
    }
}

internal sealed class CountedRecords(ICoordinator inner, ReadCounter counter)
    : ICoordinator, IProcessList, IRecordList, ILocatedCoordinator, IAsyncDisposable
{
    public ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken) =>
        inner.ReadAsync(counter.NoteKey(key), cancellationToken);

    public ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken) =>
        inner.ListAsync(counter.NoteKey(prefix), cancellationToken);

    public ValueTask<CoordinationRecord> CreateAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken) =>
        inner.CreateAsync(key, value, cancellationToken);

    public ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken) =>
        inner.UpdateAsync(key, value, expectedVersion, cancellationToken);

    public ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken) =>
        inner.DeleteAsync(key, expectedVersion, cancellationToken);

    public ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken) => inner.AcquireAsync(name, cancellationToken);

    public ValueTask<string?> HolderOfAsync(string name, CancellationToken cancellationToken) =>
        inner.HolderOfAsync(name, cancellationToken);

    public ValueTask<IReadOnlyList<RunningProcess>> ListProcessesAsync(CancellationToken cancellationToken) =>
        ((IProcessList)inner).ListProcessesAsync(cancellationToken);

    public ValueTask<IReadOnlyList<string>> ListAllAsync(CancellationToken cancellationToken) =>
        ((IRecordList)inner).ListAllAsync(cancellationToken);

    public ValueTask<string> LocateAsync(CancellationToken cancellationToken) =>
        ((ILocatedCoordinator)inner).LocateAsync(cancellationToken);

    public ValueTask DisposeAsync() => ((IAsyncDisposable)inner).DisposeAsync();
}
