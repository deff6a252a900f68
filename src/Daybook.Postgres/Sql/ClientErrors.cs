using System.Net.Sockets;
using Npgsql;

namespace Daybook.Postgres.Schema;

/// <summary>Describes the errors that the server has not sent. Only those of the network blame the server.</summary>
internal static class ClientErrors
{
    /// <summary>Npgsql reports this as a timeout, without a type of its own.</summary>
    private const string PoolExhausted = "The connection pool has been exhausted";

    /// <summary>The cause, to follow the database's name.</summary>
    internal static string CauseOf(Exception error) => IsOfNetwork(error)
        ? $"could not be reached or did not respond: {error.Message.TrimEnd('.')}"
        : $"cannot be used, because of an error in the client: {string.Join(": ", Messages(error).Distinct())}";

    internal static bool IsOfNetwork(Exception error) => error switch
    {
        NpgsqlException when error.Message.StartsWith(PoolExhausted, StringComparison.Ordinal) => false,
        NpgsqlException { InnerException: { } inner } => IsOfNetwork(inner),
        AggregateException hosts => hosts.InnerExceptions.Any(IsOfNetwork),
        FileNotFoundException or DirectoryNotFoundException or FileLoadException => false, // such as a certificate
        _ => error is IOException or SocketException or TimeoutException or OperationCanceledException or ObjectDisposedException,
    };

    /// <summary>Npgsql names the remedy only in an inner exception.</summary>
    private static IEnumerable<string> Messages(Exception? error)
    {
        for (; error is not null; error = error.InnerException)
            yield return error.Message.TrimEnd('.');
    }
}
