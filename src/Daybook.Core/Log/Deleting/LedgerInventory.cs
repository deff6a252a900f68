using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Finds the ledgers that are deleted with a book. All ids are those of the store, without relocation.</summary>
internal sealed class LedgerInventory
{
    private readonly Dictionary<LedgerId, LedgerOrigin?> _found = [];
    private readonly HashSet<LedgerId> _referenced = [];
    private readonly Dictionary<LedgerId, string> _journals = [];
    private bool _isShared;
    private bool _hasChosenName;

    /// <summary>How many ledgers have the book's name, or are in its own store.</summary>
    public int Count => _found.Count;

    /// <summary>The book's id as its last owner recorded it; empty if no ledger has one.</summary>
    public Guid LastId => _referenced.Select(ledger => _found.GetValueOrDefault(ledger)).OfType<LedgerOrigin>()
        .MaxBy(origin => origin.Epoch.Value)?.Book ?? Guid.Empty;

    /// <param name="store">The store, without tiers or relocation.</param>
    /// <param name="coordinator">The book's records.</param>
    /// <param name="name">The book's name in a shared store; null for the one that the store was opened with.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book uses a ledger with another name.</exception>
    public static async ValueTask<LedgerInventory> TakeAsync(
        ILedgerStore store, ICoordinator coordinator, string? name, CancellationToken cancellationToken)
    {
        var inventory = new LedgerInventory();
        await inventory.ReadManifestsAsync(coordinator, cancellationToken).ConfigureAwait(false);
        if (store is INamedLedgers shared)
        {
            await inventory.ListSharedAsync(shared, name ?? shared.Name, cancellationToken).ConfigureAwait(false);
            return inventory;
        }
        foreach (var ledger in await FoundLedger.AllAsync(store, cancellationToken).ConfigureAwait(false))
            inventory._found[ledger.Id] = ledger.Origin;
        return inventory;
    }

    /// <summary>In a shared store, the ledgers that a manifest names or that carry the book's id. Otherwise all.</summary>
    public IReadOnlyList<LedgerId> OwnedBy(Guid book)
    {
        if (!_isShared)
            return [.. _found.Keys];
        var unreferenced = _found.Where(each => each.Value?.Book == book && !_referenced.Contains(each.Key)).ToList();

        // A chosen name need not be unique, and two promoted copies of a book have the same id. Another journal may be the other copy's.
        if (_hasChosenName && unreferenced.Exists(each => each.Value!.Purpose == LedgerPurpose.Journal))
            unreferenced.Clear();

        // Those with an earlier id of the book go first, so that ExpectOf accepts what an interruption leaves.
        var referenced = _found.Where(each => _referenced.Contains(each.Key)).OrderBy(each => each.Value?.Book == book);
        return [.. referenced.Concat(unreferenced).Select(each => each.Key)];
    }

    /// <summary>Another cluster of bookies has ledgers with the same ids, and they may have the same name too.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the manifests name another book's ledgers.</exception>
    public void ExpectOf(Guid book)
    {
        var named = _found.Where(each => _referenced.Contains(each.Key) && each.Value is not null).ToList();
        if (!_isShared || named is [])
            return;
        var isMisplaced = named.Exists(
            each => _journals.TryGetValue(each.Key, out var key) && key != $"{BookKeys.Journals}/{each.Value!.Partition}");
        if (isMisplaced || !named.Exists(each => each.Value!.Book == book))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The ledgers on these bookies do not match the records at this location; they belong to book {LastId}. Nothing was " +
                "deleted. Check --ledgers-root. If that is an earlier id of this book, open the book once, and try again.");
    }

    private async ValueTask ListSharedAsync(INamedLedgers store, string name, CancellationToken cancellationToken)
    {
        (_isShared, _hasChosenName) = (true, name != store.Name);
        await foreach (var ledger in store.ListAllAsync(cancellationToken).ConfigureAwait(false))
        {
            if (ledger.Name == name)
                _found[ledger.Id] = LedgerOrigin.TryRead(ledger.Metadata.Span);
            else if (_referenced.Contains(ledger.Id))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"The book uses ledger {ledger.Id}, which has the name '{ledger.Name}' and not '{name}'. Nothing was deleted. If the " +
                    "application sets BookKeeperStoreOptions.Book to that name, pass it as --ledger-name. Otherwise the ledger belongs " +
                    "to another book: check --ledgers-root, and whether this root is a copy of another one.");
        }
    }

    private async ValueTask ReadManifestsAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var relocation = (await PartitionsRecord.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false))?.Relocation;
        foreach (var key in await coordinator.ListAsync(BookKeys.Journals, cancellationToken).ConfigureAwait(false))
        {
            try
            {
                if (await new ManifestRecord(coordinator, key).ReadWholeAsync(cancellationToken).ConfigureAwait(false) is not { } manifest)
                    continue;
                _referenced.UnionWith(manifest.Named.Select(InStore));
                foreach (var link in manifest.Ledgers)
                    _journals[InStore(link.Stored)] = key;
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Corrupted)
            {
                // A damaged book can be deleted too: its ledgers are found by the id in their metadata.
            }
        }

        LedgerId InStore(LedgerId ledger) => relocation?.InStore(ledger) ?? ledger;
    }
}
