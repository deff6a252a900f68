namespace Daybook.Ledgers;

/// <summary>A store whose ledger ids come from a counter that other books, programs or failed attempts may have used. The ids that a
/// restored or promoted book needs may be taken there, so it also stores ledgers under ids that the counter never reaches.</summary>
internal interface ISharedLedgerIds
{
    /// <summary>Whether a book can be promoted out of the store while it runs. That needs a store that never lists a new ledger before
    /// one with a lower id, and whose readers see an entry as soon as it is acknowledged.</summary>
    bool CanBeMirrored => false;

    /// <summary>Whether the counter has never assigned an id, so that <see cref="ILedgerStore.CreateAtAsync"/> accepts any.</summary>
    ValueTask<bool> IsUnusedAsync(CancellationToken cancellationToken) => PassAsync(new LedgerId(0), cancellationToken);

    /// <summary>Advances the counter, so that no later ledger gets an id up to the given one.</summary>
    /// <returns>Whether that id was still unused.</returns>
    ValueTask<bool> PassAsync(LedgerId ledger, CancellationToken cancellationToken);

    /// <summary>Creates a ledger under an id far beyond the counter, and leaves the counter where it is.</summary>
    ValueTask<ILedgerWriter> CreateBeyondAsync(LedgerId ledger, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken);
}
