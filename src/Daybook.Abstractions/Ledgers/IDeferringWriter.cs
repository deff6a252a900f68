namespace Daybook.Ledgers;

/// <summary>
/// A <see cref="ILedgerWriter"/> of an ordered store whose commits are costly. A deferred entry has its place in the order like any other,
/// but starts no commit. It is written with the next entry of any ledger that is not deferred, or after a few milliseconds.
/// </summary>
internal interface IDeferringWriter
{
    /// <inheritdoc cref="ILedgerWriter.AppendAsync"/>
    Task<EntryId> AppendDeferredAsync(ReadOnlyMemory<byte> entry);

    /// <summary>Starts writing the deferred entries.</summary>
    void Flush();
}
