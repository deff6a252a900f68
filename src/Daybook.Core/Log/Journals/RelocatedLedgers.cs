using System.Runtime.CompilerServices;
using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Shows the relocated ledgers of a book under the ids by which its records refer to them (docs/design/backups.md#ledger-ids).
/// They are all closed, so appends never pass through here.</summary>
internal sealed class RelocatedLedgers(ILedgerStore store, LedgerRelocation relocation)
    : ILedgerStore, IReplicatedLedgers, ICopyChecker, IPurgingStore
{
    public ILedgerStore Store => store;

    public LedgerRelocation Relocation => relocation;

    public int MaxEntryBytes => store.MaxEntryBytes;

    public bool OrdersAcrossLedgers => store.OrdersAcrossLedgers;

    /// <summary>The store as the coordinator's book sees it: for most books, the store itself.</summary>
    public static async ValueTask<ILedgerStore> OfBookAsync(
        ILedgerStore store, ICoordinator coordinator, CancellationToken cancellationToken) =>
        !store.ListsLocally && await PartitionsRecord.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false) is
            { Relocation: { } relocation } ? new RelocatedLedgers(store, relocation) : store;

    public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        store.CreateAsync(metadata, cancellationToken);

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        Named(ledger, await store.OpenAsync(relocation.InStore(ledger), cancellationToken).ConfigureAwait(false));

    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        Named(ledger, await store.RecoverAsync(relocation.InStore(ledger), cancellationToken).ConfigureAwait(false));

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        store.DeleteAsync(relocation.InStore(ledger), cancellationToken);

    public async IAsyncEnumerable<LedgerId> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var stored in store.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (relocation.InBook(stored) is { } ledger)
                yield return ledger;
        }
    }

    public ValueTask<IReadOnlyList<ReplicatedFragment>> LocateAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        store is IReplicatedLedgers replicas ? replicas.LocateAsync(relocation.InStore(ledger), cancellationToken) : new([]);

    public ValueTask<CopyCheck> CheckCopiesAsync(LedgerId ledger, bool readsAll, CancellationToken cancellationToken) =>
        store is ICopyChecker copies ? copies.CheckCopiesAsync(relocation.InStore(ledger), readsAll, cancellationToken)
            : new(CopyCheck.Complete);

    public ValueTask PurgeAsync(CancellationToken cancellationToken) => (store as IPurgingStore)?.PurgeAsync(cancellationToken) ?? default;

    private static ILedgerReader Named(LedgerId ledger, ILedgerReader reader) => reader.Id == ledger ? reader : new Reader(ledger, reader);

    private sealed class Reader(LedgerId id, ILedgerReader inner) : ForwardingLedgerReader(inner)
    {
        public override LedgerId Id => id;
    }
}
