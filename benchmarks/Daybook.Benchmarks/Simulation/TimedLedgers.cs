using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Benchmarks.Simulation;

/// <summary>
/// A ledger store as one process sees it. Like BookKeeper, it pipelines appends and keeps no order across ledgers. Reading entries takes
/// no time.
/// </summary>
internal sealed class TimedLedgers(ILedgerStore store, TimedProcess process, Traffic traffic) : ILedgerStore
{
    public static readonly TimeSpan WriteTime = TimeSpan.FromMilliseconds(1);

    public int MaxEntryBytes => store.MaxEntryBytes;

    public bool OrdersAcrossLedgers => false;

    public async ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default,
        CancellationToken cancellationToken = default)
    {
        await RoundTripAsync();
        return new Writer(await store.CreateAsync(metadata, cancellationToken), process, traffic);
    }

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        await RoundTripAsync();
        return await store.OpenAsync(ledger, cancellationToken);
    }

    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        await RoundTripAsync();
        return await store.RecoverAsync(ledger, cancellationToken);
    }

    public async ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        await RoundTripAsync();
        await store.DeleteAsync(ledger, cancellationToken);
    }

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => store.ListAsync(cancellationToken);

    private Task RoundTripAsync()
    {
        traffic.MetadataRequests++;
        process.NoteStoreCall();
        return process.DelayAsync(process.About(WriteTime), process.Time);
    }

    private sealed class Writer(ILedgerWriter ledger, TimedProcess process, Traffic traffic) : ILedgerWriter
    {
        private readonly DelayLine _line = new(process, WriteTime);

        public LedgerId Id => ledger.Id;

        public EntryId LastAddConfirmed => ledger.LastAddConfirmed;

        public async Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry)
        {
            traffic.LedgerWrites++;
            process.Core?.Spend(TimedCore.LedgerByte * entry.Length);
            process.NoteStoreCall();
            // The line itself appends, because two continuations on different cores could overtake each other.
            var appending = new Promise<Task<EntryId>>(process);
            _line.Add(() => appending.TrySetResult(ledger.AppendAsync(entry)), process.StoreDelay);
            return await await appending.Task;
        }

        public async ValueTask CloseAsync(CancellationToken cancellationToken = default)
        {
            traffic.MetadataRequests++;
            await InOrderAsync();
            await ledger.CloseAsync(cancellationToken);
        }

        public ValueTask DisposeAsync() => ledger.DisposeAsync();

        private Task<bool> InOrderAsync()
        {
            var arrived = new Promise<bool>(process);
            _line.Add(() => arrived.TrySetResult(true), process.StoreDelay);
            return arrived.Task;
        }
    }
}
