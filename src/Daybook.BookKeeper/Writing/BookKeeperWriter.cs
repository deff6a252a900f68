using Daybook.BookKeeper.Metadata;
using Daybook.BookKeeper.Writing;
using Daybook.Ledgers;

namespace Daybook.BookKeeper;

/// <summary>Appends entries to a BookKeeper ledger. Each ledger has only one writer.</summary>
/// <remarks>
/// <para>It sends each entry to its write quorum immediately, and acknowledges entries in order once the ack quorum has them.
/// It replaces a failed bookie. If there is no replacement, it continues as long as every entry reaches its ack quorum.</para>
/// <para>A failed append makes the writer unusable. Recover the ledger, read it to see which in-doubt entries were stored, and continue in
/// a new ledger.</para>
/// </remarks>
public sealed class BookKeeperWriter : ILedgerWriter
{
    private readonly WriterDriver _driver;

    private BookKeeperWriter(WriterDriver driver) => _driver = driver;

    /// <inheritdoc/>
    public LedgerId Id => _driver.Ledger;

    /// <inheritdoc/>
    public EntryId LastAddConfirmed => _driver.LastAddConfirmed;

    /// <summary>The total size, in bytes, of the entries that have been appended and acknowledged so far.</summary>
    public long Length => _driver.Length;

    /// <summary>Appends an entry. Entries get consecutive ids from 0 in call order, and are acknowledged in that order.</summary>
    /// <param name="entry">The entry's data. Do not modify it until the task completes.</param>
    /// <exception cref="InDoubtException">The entry may have been written. Recover and read the ledger to find out.</exception>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.TooLarge"/>: nothing was written, and the writer is still usable. <see cref="ErrorCode.LedgerFenced"/> or
    /// <see cref="ErrorCode.NoSuchLedger"/>: a later owner has fenced or deleted the ledger; an entry in flight may still have been
    /// written. <see cref="ErrorCode.LedgerClosed"/>: the writer was closed or disposed, or has failed
    /// (<see cref="BookKeeperError.WriterFailed"/>, with the cause as the inner exception). An entry that was still queued when the writer
    /// failed was never sent, and its error says "was not written". Retrying on this writer never helps.
    /// </exception>
    /// <remarks>
    /// The call never blocks. Entries beyond <see cref="BookKeeperOptions.MaxPendingAdds"/> or
    /// <see cref="BookKeeperOptions.MaxPendingAddBytes"/> are queued. The queue is unbounded, so limit it by awaiting
    /// appends. Each queued entry holds the caller's buffer and about 200 more bytes.
    /// </remarks>
    public Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry) => _driver.Append(entry);

    /// <summary>Waits for pending appends, then closes the ledger at its last acknowledged entry.</summary>
    /// <param name="cancellationToken">Stops waiting; the close continues.</param>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.LedgerFenced"/>: another client is recovering the ledger or closed it at a different entry (a close at the same
    /// entry counts as success, L11). <see cref="ErrorCode.Unavailable"/>: ZooKeeper did not respond; retry the call.
    /// <see cref="ErrorCode.LedgerClosed"/> (<see cref="BookKeeperError.WriterFailed"/>), or the error that failed the writer: the ledger
    /// is not closed, and recovery determines its last entry.
    /// </exception>
    public async ValueTask CloseAsync(CancellationToken cancellationToken = default)
    {
        var closing = _driver.CloseAsync();
        cancellationToken.ThrowIfCancellationRequested(); // WaitAsync ignores the token if the ledger is closed by then
        await closing.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Releases the writer without closing the ledger. Call <see cref="CloseAsync"/> first, or recover the ledger later. Appends in flight
    /// continue.
    /// </summary>
    public ValueTask DisposeAsync()
    {
        _driver.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>The writer of a ledger whose creation is confirmed and that holds no entry (L16).</summary>
    internal static BookKeeperWriter Start(ClientServices services, VersionedMetadata created, LedgerCredentials credentials)
    {
        var driver = new WriterDriver(services, created, credentials);
        driver.Watch();
        return new BookKeeperWriter(driver);
    }
}
