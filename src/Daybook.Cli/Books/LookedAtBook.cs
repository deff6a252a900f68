using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Ledgers;
using Daybook.Tiering;
using Daybook.Tiering.Copies;

namespace Daybook.Cli.Books;

/// <summary>The ledgers and records of a book that somebody else may own.</summary>
/// <param name="Ledgers">Where all its ledgers can be read, also those that moved.</param>
/// <param name="Own">Its own ledger store.</param>
/// <param name="Coordinator">Its records.</param>
/// <param name="Under">Its under-store; null for none.</param>
/// <param name="Parts">What is disposed of with it.</param>
internal sealed record LookedAtBook(ILedgerStore Ledgers, ILedgerStore Own, ICoordinator Coordinator, IUnderStore? Under, OwnedParts Parts)
    : IAsyncDisposable
{
    public LookedAtBook(StoredBook stores)
        : this(stores.Ledgers, stores.Ledgers, stores.Coordinator, null, stores.Parts)
    {
    }

    /// <summary>The folder of a book that was opened to be read; null for a book on a cluster.</summary>
    public string? Folder { get; private init; }

    /// <summary>Opens a book to read it. Nothing can be written to one in a folder.</summary>
    /// <exception cref="DaybookException">There is no book, or it is open elsewhere or damaged.</exception>
    public static async Task<LookedAtBook> OpenAsync(BookAddress.Stored address, CancellationToken cancellationToken)
    {
        if (address is not BookAddress.InFolder { Folder: var folder })
            return await OpenWritableAsync(address, cancellationToken).ConfigureAwait(false);
        BookFolder.ExpectBookIn(folder);
        return new LookedAtBook(await StoredBook.AttachAsync(
            _ => new(ReadOnlyFolder.OpenLedgers(Path.Combine(folder, "ledgers"))),
            async _ => await ReadOnlyFolder.OpenCoordinatorAsync(Path.Combine(folder, "coordination")).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false)) { Folder = folder };
    }

    /// <summary>Opens a book for a command that changes it. One in a folder is recovered and raised to the current format.</summary>
    /// <exception cref="DaybookException">There is no book, or it is open elsewhere or damaged.</exception>
    public static async Task<LookedAtBook> OpenWritableAsync(BookAddress.Stored address, CancellationToken cancellationToken)
    {
        if (address is BookAddress.InFolder { Folder: var folder })
            BookFolder.ExpectBookIn(folder);
        return new LookedAtBook(await ChosenStores.OpenAsync(address.Choose(), cancellationToken).ConfigureAwait(false));
    }

    /// <summary>The same with the tiers that it has.</summary>
    /// <param name="place">Its under-store; null for none.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such place,
    /// or one is needed and was not named.</exception>
    public async ValueTask<LookedAtBook> AboveAsync(string? place, CancellationToken cancellationToken)
    {
        if (place is null)
        {
            await ExpectKeptAsync(Own, Coordinator, cancellationToken).ConfigureAwait(false);
            return this;
        }
        var under = UnderPlace.Existing(place);
        return this with { Ledgers = Parts.Own(new TieredLedgerStore(Own, Coordinator, new TieringOptions { UnderStore = under })),
            Under = under };
    }

    /// <summary>Refuses a book some of whose ledgers have left their own store, since they would look lost to a reader of that store
    /// alone.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>, naming one of them.</exception>
    public static async ValueTask ExpectKeptAsync(ILedgerStore ledgers, ICoordinator coordinator, CancellationToken cancellationToken)
    {
        await foreach (var ledger in new LedgerCopies(coordinator).ListAsync(CopyState.Complete, cancellationToken).ConfigureAwait(false))
        {
            if (await FoundLedger.FindAsync(ledgers, ledger, cancellationToken).ConfigureAwait(false) is null)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"Ledger {ledger} of this book has left for its under-store. Name that by --under PLACE.");
        }
    }

    /// <summary>The number of its partitions.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no book.</exception>
    public async ValueTask<int> PartitionsAsync(CancellationToken cancellationToken) =>
        await StoredBook.ReadPartitionsAsync(Coordinator, cancellationToken).ConfigureAwait(false)
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                "There is no book here: no process has opened one yet. Check the folder or the address.");

    public ValueTask DisposeAsync() => Parts.DisposeAsync();
}
