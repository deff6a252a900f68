using System.Text;

namespace Daybook.BookKeeper;

/// <summary>The exception thrown when a BookKeeper operation fails. It names the affected ledger, entry and bookie, if any.</summary>
public sealed class BookKeeperException : DaybookException
{
    /// <summary>Creates an exception with an error code and a description.</summary>
    /// <param name="error">The error code.</param>
    /// <param name="problem">A description of the problem, without a final period.</param>
    /// <param name="ledger">The ledger concerned, if any.</param>
    /// <param name="entry">The entry concerned, if any.</param>
    /// <param name="bookie">The bookie concerned, if any.</param>
    /// <param name="inner">The exception that caused this one.</param>
    public BookKeeperException(
        BookKeeperError error, string problem, LedgerId? ledger = null, EntryId? entry = null, BookieId? bookie = null,
        Exception? inner = null)
        : base(CodeOf(error), Sentence(error, WithCause(problem, inner), ledger, entry, bookie), inner) =>
        (Error, Ledger, Entry, Bookie, TlsProblem) = (error, ledger, entry, bookie, (inner as BookKeeperException)?.TlsProblem);

    /// <summary>
    /// The BookKeeper-specific error code. For a general code that is the same for every storage provider, use
    /// <see cref="DaybookException.Code"/>.
    /// </summary>
    public BookKeeperError Error { get; }

    /// <summary>The id of the affected ledger, or null if there is none.</summary>
    public LedgerId? Ledger { get; }

    /// <summary>The id of the affected entry, or null if there is none.</summary>
    /// <remarks>It is <see cref="EntryId.None"/> if the failed request was for the ledger's last entry.</remarks>
    public EntryId? Entry { get; }

    /// <summary>The affected bookie, or null if the error is not specific to one bookie.</summary>
    public BookieId? Bookie { get; }

    /// <summary>The TLS failure behind this error, if any. Every wrapping error repeats it, or it would read like an outage.</summary>
    internal string? TlsProblem { get; init; }

    private static string WithCause(string problem, Exception? inner) =>
        inner is BookKeeperException { TlsProblem: { } cause } && problem?.Contains(cause, StringComparison.Ordinal) != true
            ? $"{problem}; {cause}" : problem;

    private static ErrorCode CodeOf(BookKeeperError error) => error switch
    {
        BookKeeperError.LedgerFenced => ErrorCode.LedgerFenced,
        BookKeeperError.LedgerClosed or BookKeeperError.WriterFailed => ErrorCode.LedgerClosed,
        BookKeeperError.NoSuchLedger or BookKeeperError.NoSuchLedgerMetadata => ErrorCode.NoSuchLedger,
        BookKeeperError.NoSuchEntry => ErrorCode.NoSuchEntry,
        BookKeeperError.DigestMismatch or BookKeeperError.BadMetadata => ErrorCode.Corrupted,
        BookKeeperError.MetadataVersion => ErrorCode.VersionMismatch,
        BookKeeperError.TooManyRequests => ErrorCode.Overloaded,
        BookKeeperError.MetadataUnavailable or BookKeeperError.EntryUnavailable or BookKeeperError.NotEnoughBookies =>
            ErrorCode.Unavailable,
        BookKeeperError.Closed => ErrorCode.Closed,
        BookKeeperError.LedgerExists => ErrorCode.InvalidArgument,
        BookKeeperError.IncorrectParameter or BookKeeperError.Unauthorized => ErrorCode.InvalidArgument,
        _ => ErrorCode.StoreFailed,
    };

    private static string Sentence(BookKeeperError error, string problem, LedgerId? ledger, EntryId? entry, BookieId? bookie)
    {
        var place = new StringBuilder();
        Name(place, "ledger", ledger?.ToString());
        Name(place, "entry", entry?.ToString());
        Name(place, "bookie", bookie?.ToString());
        return place.Length == 0 ? $"{error}: {problem}." : $"{error} at {place}: {problem}.";
    }

    private static void Name(StringBuilder place, string what, string? value)
    {
        if (value is not null)
            place.Append(place.Length == 0 ? "" : ", ").Append(what).Append(' ').Append(value);
    }
}
