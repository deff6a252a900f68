namespace Daybook.BookKeeper.Wire;

/// <summary>Ends a connection on which TLS could not be established.</summary>
/// <param name="status">What the requests on that connection fail with.</param>
/// <param name="detail">What was observed, for the log.</param>
/// <param name="inner">The failure of the TLS stream, if any.</param>
internal sealed class TlsFailedException(BookieStatus status, string detail, Exception? inner = null)
    : IOException($"{BookieErrors.TlsProblemOf(status)}. {detail}", inner)
{
    public BookieStatus Status => status;
}
