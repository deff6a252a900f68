namespace Daybook.BookKeeper.Wire;

/// <summary>What a bookie's status means to the caller.</summary>
internal static class BookieErrors
{
    /// <summary>The exception for a status other than <see cref="BookieStatus.Ok"/>.</summary>
    /// <param name="status">What the bookie answered, or why it did not.</param>
    /// <param name="isWrite">True for adds: a status without a meaning of its own is then a failed write.</param>
    /// <param name="ledger">The ledger asked for.</param>
    /// <param name="entry">The entry asked for, if one was.</param>
    /// <param name="bookie">The bookie that answered.</param>
    public static BookKeeperException Of(BookieStatus status, bool isWrite, LedgerId ledger, EntryId? entry, BookieId bookie) =>
        new(ErrorOf(status, isWrite), ProblemOf(status), ledger, entry, bookie) { TlsProblem = TlsProblemOf(status) };

    /// <summary>The cause and the remedy of a TLS failure; null for any other status.</summary>
    public static string? TlsProblemOf(BookieStatus status) => status switch
    {
        BookieStatus.TlsNotOffered => "the option Tls is set, but the bookie does not offer TLS; set its tlsProviderFactoryClass",
        BookieStatus.TlsUntrusted => "the bookie's TLS certificate is not trusted; it must be valid, name the host that the bookie " +
            "registers with, and come from an authority that the option Tls trusts",
        BookieStatus.TlsRejected => "the bookie rejected this client's TLS connection; the option Tls needs a certificate from an " +
            "authority that the bookie trusts, with one of its authorizedRoles in the subject (OU=0:role)",
        _ => null,
    };

    public static string ProblemOf(BookieStatus status) => TlsProblemOf(status) ?? status switch
    {
        BookieStatus.Unreachable => "the bookie could not be reached, did not accept this client (option Tls), or the connection broke " +
            "before it responded",
        BookieStatus.TimedOut => "the bookie did not respond in time",
        BookieStatus.Malformed => "the bookie sent a malformed response",
        BookieStatus.Congested => "too many bytes are queued for the bookie",
        BookieStatus.Unauthorized => "the bookie answered Unauthorized: the ledger has another password, or the bookie requires " +
            "a client certificate (option Tls)",
        _ => $"the bookie answered {status}",
    };

    public static BookKeeperError ErrorOf(BookieStatus status, bool isWrite) => status switch
    {
        BookieStatus.Unreachable or BookieStatus.TlsNotOffered or BookieStatus.TlsUntrusted or BookieStatus.TlsRejected =>
            BookKeeperError.BookieUnavailable,
        BookieStatus.TimedOut => BookKeeperError.Timeout,
        BookieStatus.Malformed => BookKeeperError.ProtocolViolation,
        BookieStatus.Congested => BookKeeperError.TooManyRequests,
        BookieStatus.NoLedger => BookKeeperError.NoSuchLedger,
        BookieStatus.NoEntry => BookKeeperError.NoSuchEntry,
        BookieStatus.Unauthorized => BookKeeperError.Unauthorized,
        BookieStatus.BadVersion => BookKeeperError.ProtocolVersion,
        BookieStatus.Fenced => BookKeeperError.LedgerFenced,
        BookieStatus.ReadOnly => BookKeeperError.ReadOnly,
        BookieStatus.TooManyRequests => BookKeeperError.TooManyRequests,
        BookieStatus.UnknownLedgerState => BookKeeperError.UnknownLedgerState,
        _ => isWrite ? BookKeeperError.WriteFailed : BookKeeperError.ReadFailed,
    };
}
