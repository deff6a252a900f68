namespace Daybook;

/// <summary>Identifies the kind of a Daybook error. The numeric values never change.</summary>
public enum ErrorCode
{
    /// <summary>An argument, option or message body is invalid; the error message says which. Nothing was written.</summary>
    InvalidArgument = 1,

    /// <summary>
    /// The command has no registered handler, or an event, aggregate or read model type is not registered. Nothing was written.
    /// </summary>
    UnknownType = 2,

    /// <summary>The data to be written, such as an event, exceeds the size limit. Nothing was written.</summary>
    TooLarge = 3,

    /// <summary>
    /// A command handler, an aggregate's <c>Create</c> or <c>Apply</c> method, or a serializer threw or returned an invalid value. The
    /// command failed, and nothing was written.
    /// </summary>
    HandlerFailed = 4,

    /// <summary>More requests are in flight than the limit allows. Nothing was written; try again later.</summary>
    Overloaded = 5,

    /// <summary>This process does not currently own the partition. Nothing was written; try again.</summary>
    NotOwner = 6,

    /// <summary>The book or one of its stores has been closed. Nothing was written; open it again before you retry.</summary>
    Closed = 7,

    /// <summary>
    /// The command id (idempotency key) was already used for a command of a different type or with different values. Nothing was written.
    /// </summary>
    CommandIdReused = 8,

    /// <summary>An operator has suspended the tenant. Nothing was written; send the command again after the tenant is resumed.</summary>
    TenantSuspended = 9,

    /// <summary>An operator has deleted the tenant, and its name cannot be used again. Nothing was written.</summary>
    TenantDeleted = 10,

    /// <summary>A newer owner has taken over (fenced) the ledger, so this writer must stop permanently.</summary>
    LedgerFenced = 20,

    /// <summary>A ledger is closed and takes no more entries.</summary>
    LedgerClosed = 21,

    /// <summary>The requested ledger (append-only log) does not exist or was deleted.</summary>
    NoSuchLedger = 22,

    /// <summary>The requested entry does not exist in the ledger, usually because its number is past the end.</summary>
    NoSuchEntry = 23,

    /// <summary>
    /// Stored data is corrupt; the message names the file and location. Daybook never skips it or treats it as the end of the data.
    /// </summary>
    Corrupted = 24,

    /// <summary>A store has stopped because a write or flush failed. Operations that it rejects afterwards write nothing.</summary>
    /// <remarks>
    /// The store can also be the coordination store. A write of unknown outcome is an <see cref="InDoubtException"/> or
    /// <see cref="Outcome.InDoubt"/>.
    /// </remarks>
    StoreFailed = 25,

    /// <summary>A data folder, file or database schema was written by a newer version of Daybook. Upgrade Daybook to use it.</summary>
    NewerFormat = 26,

    /// <summary>The operation needs exclusive use of a book, folder or port that is already in use, usually by another process.</summary>
    AlreadyInUse = 27,

    /// <summary>The requested events are no longer available, because the oldest part of the event log was deleted (truncated).</summary>
    Truncated = 28,

    /// <summary>A requested file is missing from the storage for older events and backups, such as a folder or an S3 bucket.</summary>
    NoSuchObject = 29,

    /// <summary>
    /// Stored data does not have the expected version or content, usually because another writer changed it. Read it again before you
    /// retry.
    /// </summary>
    VersionMismatch = 40,

    /// <summary>
    /// The caller must stop writing, because a newer owner has taken over its work. For example, its partition has moved to another
    /// process.
    /// </summary>
    StaleEpoch = 41,

    /// <summary>
    /// A service that Daybook needs, such as ZooKeeper or PostgreSQL, is unreachable, unresponsive or out of capacity; try again. Nothing
    /// was written, unless the exception is an <see cref="InDoubtException"/>.
    /// </summary>
    Unavailable = 42,

    /// <summary>A projection failed to apply an event to its read model, and has stopped at that event.</summary>
    PoisonEvent = 60,

    /// <summary>
    /// A read model or a saved read position belongs to a different book (event store). The message names both books. Nothing was written.
    /// </summary>
    OtherBook = 61,
}
