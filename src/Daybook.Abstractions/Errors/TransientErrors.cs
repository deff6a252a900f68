using System.Data.Common;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Daybook;

/// <summary>
/// Decides whether an error may pass by itself, for every consumer of events. It looks from the outermost exception inwards, and the first
/// one that it knows decides. Of several errors in an <see cref="AggregateException"/>, all must be transient.
/// </summary>
internal static class TransientErrors
{
    /// <summary>SQLSTATEs and their classes: lost connections, conflicts, locks, lack of room, timeouts, restarts and failovers.</summary>
    private static readonly string[] s_sqlStates =
        ["08", "40", "53", "55P03", "57014", "57P01", "57P02", "57P03", "57P05", "25006", "25P03", "25P04"];

    /// <summary>Whether an error of a call to another system is transient.</summary>
    public static bool Is(Exception error) => error is IOException or TimeoutException || IsCause(error);

    /// <summary>Whether an error in the code of a projection or outlet is an outage, for which no event is to blame.</summary>
    public static bool IsOutage(Exception error) => error is not OperationCanceledException { InnerException: null } && IsCause(error);

    public static bool IsHttpStatus(int status) => status is 408 or 429 or >= 500;

    private static bool IsCause(Exception? error)
    {
        for (; error is not null; error = error.InnerException)
        {
            if ((LibraryErrors.IsTransient(error) ?? Judge(error)) is { } verdict)
                return verdict;
        }
        return false;
    }

    /// <summary>Returns null if the inner exception decides.</summary>
    private static bool? Judge(Exception error) => error switch
    {
        InDoubtException => true,
        DaybookException known => known.IsTransient || known.Code is ErrorCode.Closed or ErrorCode.StoreFailed,
        AggregateException several => several.InnerExceptions.Count > 0 && several.InnerExceptions.All(IsCause),
        HttpRequestException { StatusCode: { } status } => IsHttpStatus((int)status),
        DbException { IsTransient: true } => true,
        DbException { SqlState: { Length: 5 } state } => s_sqlStates.Any(known => state.StartsWith(known, StringComparison.Ordinal)),
        DbException { InnerException: ObjectDisposedException } => true, // its connection was cut while it was used
        // These derive from transient errors or wrap them, but come again on every attempt.
        FileNotFoundException or DirectoryNotFoundException or PathTooLongException or FileLoadException or RegexMatchTimeoutException
            or UnauthorizedAccessException or AuthenticationException or TypeInitializationException or ArgumentException
            or FormatException or JsonException or InvalidDataException or NotSupportedException => false,
        HttpRequestException or IOException or SocketException or TimeoutException or OperationCanceledException => true,
        _ => null,
    };
}
