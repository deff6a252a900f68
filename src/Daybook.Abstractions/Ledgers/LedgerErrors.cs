namespace Daybook.Ledgers;

/// <summary>
/// Creates the exceptions that <see cref="ILedgerStore"/> implementations throw, so that all of them use the same messages.
/// </summary>
public static class LedgerErrors
{
    /// <summary>Creates the exception for a ledger that does not exist or was deleted.</summary>
    public static DaybookException NoSuchLedger(LedgerId ledger) =>
        new(ErrorCode.NoSuchLedger, $"Ledger {ledger} does not exist, or was deleted.");

    /// <summary>Creates the exception for a read beyond a ledger's last entry.</summary>
    public static DaybookException NoSuchEntry(LedgerId ledger, EntryId entry, EntryId last) =>
        new(ErrorCode.NoSuchEntry, $"Ledger {ledger} has no readable entry {entry}; its last entry is {last}.");

    /// <summary>Creates the exception for a write to a ledger that a newer owner has taken over (fenced).</summary>
    public static DaybookException Fenced(LedgerId ledger) =>
        new(ErrorCode.LedgerFenced, $"Ledger {ledger} was fenced by a later owner; this writer must stop.");

    /// <summary>Creates the exception for an append to a closed ledger or through a disposed writer.</summary>
    public static DaybookException Closed(LedgerId ledger) =>
        new(ErrorCode.LedgerClosed, $"Ledger {ledger} is closed and accepts no more entries from this writer.");

    /// <summary>
    /// Creates the exception thrown when a ledger cannot be restored from a backup because the store has given its id to another ledger.
    /// </summary>
    public static DaybookException IdTaken(LedgerId ledger, Exception? inner = null) =>
        new(ErrorCode.InvalidArgument,
            $"The ledger store has already assigned id {ledger} to another ledger, and the restored records refer to that id. Restore " +
            "into a new folder or cluster.", inner);

    /// <summary>The most metadata that a ledger can be created with, in bytes.</summary>
    public const int MaxMetadataBytes = 1024;

    /// <summary>Throws a <c>DaybookException</c> if the metadata for a new ledger is larger than <see cref="MaxMetadataBytes"/>.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.TooLarge"/>.</exception>
    public static void CheckMetadata(ReadOnlyMemory<byte> metadata)
    {
        if (metadata.Length > MaxMetadataBytes)
            throw new DaybookException(
                ErrorCode.TooLarge, $"The metadata of a new ledger has {metadata.Length} bytes; the limit is {MaxMetadataBytes} bytes.");
    }

    /// <summary>Creates the exception for an entry that exceeds the store's size limit.</summary>
    public static DaybookException TooLarge(LedgerId ledger, int bytes, int limit) =>
        new(ErrorCode.TooLarge, $"An entry of {bytes} bytes was appended to ledger {ledger}; the limit is {limit} bytes.");
}
