using System.Collections.Concurrent;
using Daybook.Ledgers;

namespace Daybook.Tiering.Tests.Support;

/// <summary>Moves each closed ledger to the under-store before it is opened, so that every reader reads the copy.</summary>
internal sealed class EagerStore(TieredLedgerStore tiers) : ILedgerStore
{
    public int MaxEntryBytes => tiers.MaxEntryBytes;

    public bool OrdersAcrossLedgers => tiers.OrdersAcrossLedgers;

    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        tiers.CreateAsync(metadata, cancellationToken);

    public ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        tiers.CreateAtAsync(ledger, metadata, cancellationToken);

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        await MoveAsync(ledger, cancellationToken);
        return await tiers.OpenAsync(ledger, cancellationToken);
    }

    /// <summary>The reader that recovers sees the ledger leave.</summary>
    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        var reader = await tiers.RecoverAsync(ledger, cancellationToken);
        await MoveAsync(ledger, cancellationToken);
        return reader;
    }

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        tiers.DeleteAsync(ledger, cancellationToken);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => tiers.ListAsync(cancellationToken);

    private async Task MoveAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        try
        {
            if (await tiers.Offload.CopyAsync(ledger, cancellationToken))
                await tiers.Offload.DropAsync(ledger, cancellationToken);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
        {
            // It has left already, or a concurrent call has just moved it.
        }
    }
}

/// <summary>
/// A store in which closed ledgers that left for the under-store are there for their writers alone. Tests want to know what an old writer
/// is answered; a book gives it a day for that.
/// </summary>
internal sealed class LeavingStore(ILedgerStore inner) : ILedgerStore
{
    private readonly ConcurrentDictionary<LedgerId, bool> _left = new();

    public int MaxEntryBytes => inner.MaxEntryBytes;

    public bool OrdersAcrossLedgers => inner.OrdersAcrossLedgers;

    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        inner.CreateAsync(metadata, cancellationToken);

    public ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        inner.CreateAtAsync(ledger, metadata, cancellationToken);

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        _left.ContainsKey(ledger) ? throw LedgerErrors.NoSuchLedger(ledger)
            : new LeavingReader(await inner.OpenAsync(ledger, cancellationToken), this);

    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        _left.ContainsKey(ledger) ? throw LedgerErrors.NoSuchLedger(ledger)
            : new LeavingReader(await inner.RecoverAsync(ledger, cancellationToken), this);

    public async ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        var isClosed = await inner.ListAsync(cancellationToken).ContainsAsync(ledger, cancellationToken: cancellationToken)
            && (await inner.OpenAsync(ledger, cancellationToken)).IsClosed;
        if (!isClosed || !_left.TryAdd(ledger, true))
            await inner.DeleteAsync(ledger, cancellationToken);
    }

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) =>
        inner.ListAsync(cancellationToken).Where(ledger => !_left.ContainsKey(ledger));

    private sealed class LeavingReader(ILedgerReader reader, LeavingStore store) : ILedgerReader
    {
        public LedgerId Id => reader.Id;

        public ReadOnlyMemory<byte> Metadata => reader.Metadata;

        public bool IsClosed => reader.IsClosed;

        public EntryId LastAddConfirmed => reader.LastAddConfirmed;

        public ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default) =>
            Kept().ReadAsync(entry, cancellationToken);

        public IAsyncEnumerable<LedgerEntry> ReadAsync(EntryId first, EntryId last, CancellationToken cancellationToken = default) =>
            store._left.ContainsKey(Id) ? Gone() : reader.ReadAsync(first, last, cancellationToken);

        public ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default) =>
            Kept().WaitAsync(entry, cancellationToken);

        private ILedgerReader Kept() => store._left.ContainsKey(Id) ? throw LedgerErrors.NoSuchLedger(Id) : reader;

        private async IAsyncEnumerable<LedgerEntry> Gone()
        {
            await Task.CompletedTask;
            yield return await Kept().ReadAsync(default);
        }
    }
}
