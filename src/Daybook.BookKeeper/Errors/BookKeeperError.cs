namespace Daybook.BookKeeper;

/// <summary>The error codes of the BookKeeper client. The numeric values match Apache BookKeeper's, except where noted.</summary>
public enum BookKeeperError
{
    /// <summary>A read failed on a bookie for a reason that has no more specific code.</summary>
    ReadFailed = -1,

    /// <summary>A checksum did not match: the entry is corrupt, or the password or digest type is wrong.</summary>
    DigestMismatch = -5,

    /// <summary>Too few bookies (storage servers) are available for the ledger's replication settings.</summary>
    NotEnoughBookies = -6,

    /// <summary>The storage server (bookie) that received the request has no data for this ledger.</summary>
    NoSuchLedger = -7,

    /// <summary>The bookie could not be reached, or the connection broke. A write may have been carried out.</summary>
    BookieUnavailable = -8,

    /// <summary>The ledger is closed, so no more entries can be appended to it.</summary>
    LedgerClosed = -11,

    /// <summary>A write failed on a bookie for a reason that has no more specific code. It may still have been stored.</summary>
    WriteFailed = -12,

    /// <summary>The entry was not found on any of the bookies that should store it.</summary>
    NoSuchEntry = -13,

    /// <summary>An argument is invalid, so the client did not send the request.</summary>
    IncorrectParameter = -14,

    /// <summary>A bookie does not support the requested protocol version.</summary>
    ProtocolVersion = -16,

    /// <summary>An update of the ledger's metadata failed because another client changed it first.</summary>
    MetadataVersion = -17,

    /// <summary>Another client has already created a ledger with this id.</summary>
    LedgerExists = -20,

    /// <summary>The request timed out. A write may still have taken effect.</summary>
    Timeout = -23,

    /// <summary>The ledger was not found in ZooKeeper: it never existed, or was deleted.</summary>
    NoSuchLedgerMetadata = -25,

    /// <summary>The writer can no longer append, because another client has started to take over and close the ledger.</summary>
    LedgerFenced = -101,

    /// <summary>The password is wrong, or the connection is not authenticated.</summary>
    Unauthorized = -102,

    /// <summary>The bookie is read-only.</summary>
    ReadOnly = -104,

    /// <summary>The bookie has too many pending requests. This request wrote nothing.</summary>
    TooManyRequests = -105,

    /// <summary>The bookie has lost its data for the ledger, so it cannot tell whether the entry exists.</summary>
    UnknownLedgerState = -108,

    /// <summary>The ledger metadata in ZooKeeper is invalid or has an unknown version. This code is specific to Daybook.</summary>
    BadMetadata = -1001,

    /// <summary>A bookie's response was malformed or did not match the request. This code is specific to Daybook.</summary>
    ProtocolViolation = -1002,

    /// <summary>
    /// ZooKeeper was unreachable or did not respond. A metadata write may still have taken effect. This code is specific to Daybook.
    /// </summary>
    MetadataUnavailable = -1003,

    /// <summary>The application has closed the client or the ledger handle. This code is specific to Daybook.</summary>
    Closed = -1004,

    /// <summary>No bookie that stores the requested entry was reachable. A retry may succeed. This code is specific to Daybook.</summary>
    EntryUnavailable = -1005,

    /// <summary>
    /// An earlier failure, even a transient one, has permanently stopped this writer. Close its ledger with
    /// <c>BookKeeperClient.RecoverAsync</c>, and continue in a new ledger. This code is specific to Daybook.
    /// </summary>
    WriterFailed = -1006,
}
