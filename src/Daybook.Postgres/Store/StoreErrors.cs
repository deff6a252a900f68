using Daybook.Postgres.Roles;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Store;

/// <summary>The errors of a store in PostgreSQL. Each message names the database, the cause and the remedy.</summary>
internal static class StoreErrors
{
    /// <summary>Raised by the function <c>guard</c>.</summary>
    internal const string ServerChanged = "DB020";

    /// <summary>The server rejected the statement and kept the connection, so the transaction was certainly rolled back. Some poolers
    /// report a lost connection to the server as an internal error, perhaps after the commit.</summary>
    internal static bool IsRollback(Exception error) =>
        error is PostgresException { InvariantSeverity: "ERROR", SqlState: not PostgresErrorCodes.InternalError } failed
        && !failed.SqlState.StartsWith("08", StringComparison.Ordinal);

    internal static bool IsServerChanged(DaybookException error) => error.InnerException is PostgresException { SqlState: ServerChanged };

    /// <summary>The server is shutting down, or has ended the connection for that reason.</summary>
    internal static bool IsShutdown(DaybookException error) =>
        error.InnerException is PostgresException { SqlState: PostgresErrorCodes.AdminShutdown or PostgresErrorCodes.CannotConnectNow };

    internal static bool IsBrokenConnection(DaybookException error) => error is { IsTransient: true, InnerException: NpgsqlException cause }
        && (cause is PostgresException ? !IsRollback(cause) : cause.InnerException is IOException);

    /// <summary>Npgsql reports the use of a connection that a failed keepalive has closed as an invalid operation.</summary>
    internal static NpgsqlException BrokenWhileIdle(Exception error) =>
        new("The connection broke while it was idle", new IOException(error.Message, error));

    internal static bool IsDiskFull(DaybookException error) =>
        error.InnerException is PostgresException { SqlState: PostgresErrorCodes.DiskFull };

    internal static DaybookException From(Exception error, StoreServer server) =>
        server.IsClosed ? Closed(server) : error as DaybookException
            ?? new DaybookException(CodeOf(error), $"The {server} {Cause(error, server)}.", error);

    internal static InDoubtException InDoubt(Exception error, StoreServer server) =>
        new(ErrorCode.Unavailable, $"The {server} {Cause(error, server)}. The write may have been committed.", error);

    internal static DaybookException Late(StoreServer server, bool writes)
    {
        var lockWait = server.Pool.Watch.LockWait;
        var late = $"The {server} {lockWait ?? $"did not respond within {server.Options.Timeout}"}";
        var advice = lockWait is null ? " If the server is running, check that its synchronous standby is connected." : "";
        return writes
            ? new InDoubtException(ErrorCode.Unavailable, $"{late}. The write may have been committed.{advice}")
            : new DaybookException(ErrorCode.Unavailable, $"{late}.");
    }

    internal static InDoubtException NotReplicated(StoreServer server) => new(ErrorCode.Unavailable,
        $"The {server} committed a write locally, but its synchronous standby did not confirm it. A failover may lose the write.");

    internal static DaybookException Closed(StoreServer server) => new(ErrorCode.Closed, $"The store in the {server} was closed.");

    internal static DaybookException ReadOnly(StoreServer server) => new(ErrorCode.Unavailable, $"The {server} {ReadOnlyCause}.");

    internal static DaybookException NoFsync(StoreServer server) => new(ErrorCode.StoreFailed,
        $"The {server} runs with fsync=off, so a power failure can lose or corrupt acknowledged commands. Turn fsync on. For a " +
        $"disposable test server, or one whose storage makes commits durable without fsync, set {nameof(PostgresOptions)}." +
        $"{nameof(PostgresOptions.RequiresFsync)} to false; in an address for the tool, that is 'requires_fsync=false'.");

    internal static DaybookException MissingRights(StoreServer server, string tables) => new(ErrorCode.StoreFailed,
        $"The user has no permission to write the tables {tables} in the {server}. {Rights(server)}.");

    internal static DaybookException OldServer(StoreServer server, int version) => new(ErrorCode.StoreFailed,
        $"The {server} runs PostgreSQL {version / 10_000}; Daybook needs 13 or later.");

    internal static DaybookException Newer(StoreServer server, int found) => new(ErrorCode.NewerFormat,
        $"The schema '{server.Schema.Name}' of the {server} has format {found}; this version of Daybook supports up to " +
        $"{PostgresSchema.Format}. Run the newer version.");

    internal static DaybookException NotMigrated(StoreServer server, int found) => new(ErrorCode.InvalidArgument, (found == 0
            ? $"The {server} has no book in the schema '{server.Schema.Name}'. Check the database and the schema"
            : $"The schema '{server.Schema.Name}' of the {server} has format {found}, but this version needs {PostgresSchema.Format}")
        + (server.Options.MustExist ? "." : $". {nameof(PostgresOptions.MigratesSchema)} is false, so run the SQL from {Script(server)}."));

    internal static DaybookException ForeignSchema(StoreServer server) => new(ErrorCode.InvalidArgument,
        $"The schema '{server.Schema.Name}' of the {server} holds something other than a book's store, such as another book's read " +
        $"models. Choose another {nameof(PostgresOptions)}.{nameof(PostgresOptions.Schema)}.");

    internal static DaybookException OtherBook(StoreServer server) => new(ErrorCode.OtherBook,
        $"The schema '{server.Schema.Name}' of the {server} holds another book, not the one that this process opened: the schema was " +
        "replaced, or an operator accepted a data loss. Restart the process.");

    private static string ReadOnlyCause => "is read-only: it is a replica, or default_transaction_read_only is on. Connect to the primary";

    private static ErrorCode CodeOf(Exception error) =>
        error is PostgresException { SqlState: ServerChanged or PostgresErrorCodes.InternalError }
        || ProjectionFailures.Of(error) == FailureKind.Retry
            ? ErrorCode.Unavailable
            : ErrorCode.StoreFailed;

    private static string Cause(Exception error, StoreServer server) => error switch
    {
        PostgresException failed => Refusal(failed.SqlState, failed.MessageText, server),
        // Npgsql ends the login by itself, so there is no SQLSTATE.
        NpgsqlException when error.Message.StartsWith("No password has been provided", StringComparison.Ordinal) =>
            "requires a password. Add Password to the connection string, or set PGPASSWORD",
        _ => server.Pool.Watch.CauseOf(error),
    };

    private static string Refusal(string sqlState, string text, StoreServer server) =>
        sqlState switch
        {
            PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification =>
                $"rejected the user: {text}. Check Username and Password in the connection string, and pg_hba.conf",
            PostgresErrorCodes.InvalidCatalogName => $"does not exist: {text}. Create it, or correct Database in the connection string",
            PostgresErrorCodes.InsufficientPrivilege => $"denied permission: {text}. {Rights(server)}",
            PostgresErrorCodes.ReadOnlySqlTransaction => ReadOnlyCause,
            PostgresErrorCodes.DiskFull => $"has a full disk: {text}",
            _ => $"failed with {sqlState}: {text}",
        };

    private static string Rights(StoreServer server) =>
        $"Grant the user CREATE on the database before the first start, or run the SQL from {Script(server)} with the user as --role. " +
        SharedOwner.Remedy;

    private static string Script(StoreServer server) => $"'daybook schema --schema {server.Options.Schema}'";
}
