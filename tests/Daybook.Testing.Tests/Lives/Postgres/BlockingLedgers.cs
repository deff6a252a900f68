using System.Runtime.CompilerServices;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Real ledgers in a simulation; see <see cref="Blocking"/>. All changes pass through here, and wake the readers that wait.
/// </summary>
internal abstract class BlockingLedgers(ILedgerStore store, Scheduler scheduler) : ILedgerStore
{
    private readonly Dictionary<LedgerId, Signal> _changes = [];

    public int MaxEntryBytes => store.MaxEntryBytes;

    public bool OrdersAcrossLedgers => store.OrdersAcrossLedgers;

    public bool ListsLocally => store.ListsLocally;

    protected ILedgerStore Store => store;

    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        WriterAsync(store.CreateAsync(metadata, cancellationToken));

    public ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        WriterAsync(store.CreateAtAsync(ledger, metadata, cancellationToken));

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        new Reader(store, await Blocking.Read(() => store.OpenAsync(ledger, cancellationToken)), ChangesOf(ledger));

    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        var recovered = await store.RecoverAsync(ledger, cancellationToken).Block();
        ChangesOf(ledger).Raise();
        return new Reader(store, recovered, ChangesOf(ledger));
    }

    public async ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        await store.DeleteAsync(ledger, cancellationToken).Block();
        ChangesOf(ledger).Raise();
    }

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) =>
        AllAsync(store.ListAsync(cancellationToken), cancellationToken);

    private static async IAsyncEnumerable<T> AllAsync<T>(
        IAsyncEnumerable<T> items, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var item in await Blocking.Read(() => items.ToListAsync(cancellationToken)))
            yield return item;
    }

    private Signal ChangesOf(LedgerId ledger) =>
        _changes.TryGetValue(ledger, out var changes) ? changes : _changes[ledger] = new Signal(scheduler);

    protected async ValueTask<ILedgerWriter> WriterAsync(ValueTask<ILedgerWriter> creating)
    {
        var writer = await creating.Block();
        return new Writer(writer, ChangesOf(writer.Id));
    }

    private sealed class Writer(ILedgerWriter writer, Signal changes) : ILedgerWriter
    {
        public LedgerId Id => writer.Id;

        public EntryId LastAddConfirmed => writer.LastAddConfirmed;

        public Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry)
        {
            var appended = writer.AppendAsync(entry).Block();
            changes.Raise();
            return appended;
        }

        public async ValueTask CloseAsync(CancellationToken cancellationToken = default)
        {
            await writer.CloseAsync(cancellationToken).Block();
            changes.Raise();
        }

        public ValueTask DisposeAsync() => writer.DisposeAsync().Block();
    }

    private sealed class Reader(ILedgerStore store, ILedgerReader reader, Signal changes) : ILedgerReader
    {
        private ILedgerReader _reader = reader;

        public LedgerId Id => _reader.Id;

        public ReadOnlyMemory<byte> Metadata => _reader.Metadata;

        public bool IsClosed => _reader.IsClosed;

        public EntryId LastAddConfirmed => _reader.LastAddConfirmed;

        public ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default) =>
            Blocking.Read(() => _reader.ReadAsync(entry, cancellationToken));

        public IAsyncEnumerable<LedgerEntry> ReadAsync(EntryId first, EntryId last, CancellationToken cancellationToken = default) =>
            AllAsync(_reader.ReadAsync(first, last, cancellationToken), cancellationToken);

        public async ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default)
        {
            await changes.WaitForAsync(() => Knows(entry) || KnowsWhenReopened(entry), cancellationToken);
            return entry <= LastAddConfirmed;
        }

        private bool Knows(EntryId entry) => entry <= LastAddConfirmed || IsClosed;

        private bool KnowsWhenReopened(EntryId entry)
        {
            _reader = Blocking.Read(() => store.OpenAsync(Id)).AsTask().GetAwaiter().GetResult();
            return Knows(entry);
        }
    }
}
