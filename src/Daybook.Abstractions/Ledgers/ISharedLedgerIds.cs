namespace Daybook.Ledgers;

/// <summary>A store whose ledger ids come from a counter that it shares with other books and programs. The ids that a restored or
/// promoted book needs may be taken there, so it also stores ledgers under ids that the counter never reaches.</summary>
internal interface ISharedLedgerIds
{
    /// <summary>Advances the counter, so that no later ledger gets an id up to the given one.</summary>
    /// <returns>Whether that id was still unused.</returns>
    ValueTask<bool> PassAsync(LedgerId ledger, CancellationToken cancellationToken);

    /// <summary>Creates a ledger under an id far beyond the counter, and leaves the counter where it is.</summary>
    ValueTask<ILedgerWriter> CreateBeyondAsync(LedgerId ledger, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken);
}
