using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Ledgers;
using Daybook.Tiering;
using Daybook.Tiering.Copies;

namespace Daybook.Cli.Books;

/// <summary>A stored book as the tool has opened it. Another process may own it.</summary>
/// <param name="Stored">The book, through its tiers if it has some.</param>
internal sealed record AttachedBook(StoredBook Stored) : IAsyncDisposable
{
    /// <summary>Reads all its ledgers, offloaded ones included.</summary>
    public ILedgerStore Ledgers => Stored.Ledgers;

    public ICoordinator Coordinator => Stored.Coordinator;

    /// <summary>Its ledger store without the tiers.</summary>
    public ILedgerStore Own { get; } = Stored.Ledgers;

    /// <summary>Its under-store; null for none.</summary>
    public IUnderStore? Under { get; private init; }

    /// <summary>When its folder was read, if another process has it open; otherwise null.</summary>
    public DateTimeOffset? SnapshotTime { get; init; }

    /// <summary>Opens a book to read it. Nothing can be written to one in a folder.</summary>
    /// <exception cref="DaybookException">There is no book, or it is open elsewhere or damaged.</exception>
    public static async Task<AttachedBook> OpenAsync(BookAddress.Stored address, CancellationToken cancellationToken)
    {
        if (address is not BookAddress.InFolder { Folder: var folder })
            return await OpenWritableAsync(address, cancellationToken).ConfigureAwait(false);
        BookFolder.ExpectBookIn(folder);
        return new AttachedBook(await StoredBook.AttachAsync(
            _ => new(ReadOnlyFolder.OpenLedgers(Path.Combine(folder, "ledgers"))),
            async _ => await ReadOnlyFolder.OpenCoordinatorAsync(Path.Combine(folder, "coordination")).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Opens a book for a command that changes it. One in a folder is recovered and raised to the current format.</summary>
    /// <exception cref="DaybookException">There is no book, or it is open elsewhere or damaged.</exception>
    public static async Task<AttachedBook> OpenWritableAsync(BookAddress.Stored address, CancellationToken cancellationToken) =>
        new(await address.ChooseExisting().Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false));

    /// <summary>The same book with its tiers.</summary>
    /// <param name="place">Its under-store; null for none.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such place,
    /// or one is needed and was not named.</exception>
    public async ValueTask<AttachedBook> WithTiersAsync(string? place, CancellationToken cancellationToken)
    {
        if (place is null)
        {
            await ExpectReadableAsync(cancellationToken).ConfigureAwait(false);
            return this;
        }
        var under = UnderPlace.Existing(place);
        var tiers = new TieredLedgerStore(Own, Coordinator, new TieringOptions { UnderStore = under });
        return this with { Stored = Stored.Through(tiers), Under = under };
    }

    /// <summary>Throws if ledgers have moved to an under-store that was not named, since they would look lost.</summary>
    public async ValueTask ExpectReadableAsync(CancellationToken cancellationToken)
    {
        if (Under is not null)
            return;
        await foreach (var ledger in new LedgerCopies(Coordinator).ListAsync(CopyState.Complete, cancellationToken).ConfigureAwait(false))
        {
            if (await Own.TryOpenAsync(ledger, cancellationToken).ConfigureAwait(false) is null)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"Ledger {ledger} was offloaded to an under-store. Specify its location with --under PLACE.");
        }
    }

    public ValueTask DisposeAsync() => Stored.DisposeAsync();
}
