using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// Creates the ledgers of a restored or promoted book, in the order of their ids. They keep their ids in a store that has never had a
/// ledger. A cluster that has had some gets them in an id range of their own: bookies may still hold entries and fences of a deleted
/// ledger, so an id is never used twice (docs/design/backups.md#ledger-ids).
/// </summary>
internal sealed class IncomingLedgers
{
    /// <summary>Ranges start at 10^15, which no counter reaches, and are 10^9 apart, so that the last digits are the book's id.</summary>
    private const long FirstRange = 1_000_000, RangeSize = 1_000_000_000, Ranges = 8_000_000_000;

    private readonly ILedgerStore _store;
    private readonly ICoordinator _coordinator;
    private readonly long _start;
    private LedgerId? _last;

    private IncomingLedgers(ILedgerStore store, ICoordinator coordinator, long start) =>
        (_store, _coordinator, _start) = (store, coordinator, start);

    /// <summary>Decides where the ledgers go. Leaves nothing in either store.</summary>
    public static async ValueTask<IncomingLedgers> OpenAsync(
        ILedgerStore store, ICoordinator coordinator, CancellationToken cancellationToken)
    {
        if (store is not ISharedLedgerIds shared || await shared.IsUnusedAsync(cancellationToken).ConfigureAwait(false))
            return new IncomingLedgers(store, coordinator, start: 0);
        // Nobody else gets this id, so nobody else gets its range.
        var unique = await NextIdAsync(store, cancellationToken).ConfigureAwait(false);
        return new IncomingLedgers(store, coordinator, (FirstRange + unique.Value % Ranges) * RangeSize);
    }

    /// <summary>An id that is higher than all that a store has assigned.</summary>
    public static async ValueTask<LedgerId> NextIdAsync(ILedgerStore store, CancellationToken cancellationToken)
    {
        var writer = await store.CreateAsync(default, cancellationToken).ConfigureAwait(false);
        await writer.DisposeAsync().ConfigureAwait(false);
        await store.DeleteAsync(writer.Id, CancellationToken.None).ConfigureAwait(false);
        return writer.Id;
    }

    /// <returns>The writer, whose id is the store's.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the id is taken, and the store cannot relocate
    /// ledgers. For the first ledger, the place is left as it was.</exception>
    public async ValueTask<ILedgerWriter> CreateAsync(LedgerId ledger, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken)
    {
        var isFirst = _last is null;
        _last = ledger;
        if (_start > 0 && _store is ISharedLedgerIds shared)
        {
            await shared.PassAsync(ledger, cancellationToken).ConfigureAwait(false);
            return await shared.CreateBeyondAsync(InStore(ledger), metadata, cancellationToken).ConfigureAwait(false);
        }
        try
        {
            return await _store.CreateAtAsync(ledger, metadata, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument && isFirst)
        {
            await WithdrawAsync().ConfigureAwait(false);
            throw;
        }
    }

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        _store.DeleteAsync(InStore(ledger), cancellationToken);

    /// <summary>Has the store give no later ledger an id up to one: records may refer to ledgers that were not copied.</summary>
    public async ValueTask PassAsync(LedgerId last, CancellationToken cancellationToken)
    {
        if (_last?.Value >= last.Value)
            return;
        if (_store is ISharedLedgerIds shared)
        {
            await shared.PassAsync(last, cancellationToken).ConfigureAwait(false);
            _last = last;
            return;
        }
        var writer = await CreateAsync(last, default, cancellationToken).ConfigureAwait(false);
        await writer.DisposeAsync().ConfigureAwait(false);
        await DeleteAsync(last, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Writes the book's partition map, and where its ledgers are. Call it after the last of them.</summary>
    public async ValueTask RecordAsync(PartitionMap map, CancellationToken cancellationToken)
    {
        var record = new PartitionsRecord(map, _start > 0 && _last is { } last ? new LedgerRelocation(last, _start) : null);
        await SettledWrite.WriteAsync(_coordinator, BookKeys.Partitions, record.ToBytes(), null, cancellationToken).ConfigureAwait(false);
    }

    private LedgerId InStore(LedgerId ledger) => new(_start + ledger.Value);

    /// <summary>Removes the mark that stands in for the book's id, if it is all that was written.</summary>
    private async ValueTask WithdrawAsync()
    {
        if ((await _coordinator.ListAsync(BookKeys.Offloaded).ConfigureAwait(false)).Count == 0
            && await _coordinator.ReadAsync(BookKeys.Id).ConfigureAwait(false) is { } mark)
            await _coordinator.DeleteAsync(mark.Key, mark.Version).ConfigureAwait(false);
    }
}
