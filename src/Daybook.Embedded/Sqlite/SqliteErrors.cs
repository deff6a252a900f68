using Daybook.Projections;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Daybook.Embedded.Sqlite;

/// <summary>The errors of the sink; each names the file.</summary>
internal static class SqliteErrors
{
    /// <summary>What an error of SQLite means to a projection.</summary>
    internal static DaybookException From(SqliteException error, string path) => error.SqliteErrorCode switch
    {
        raw.SQLITE_NOTADB => Corrupted(path, "is not an SQLite database", error),
        raw.SQLITE_CORRUPT => Corrupted(path, "is damaged", error),
        _ => new DaybookException(
            ProjectionFailures.Of(NameOf(error.SqliteErrorCode)) == FailureKind.Retry ? ErrorCode.Unavailable : ErrorCode.StoreFailed,
            $"The read model database '{path}' failed: {error.Message}", error),
    };

    /// <summary>The error of SQLite inside one that another library has wrapped; null when there is none.</summary>
    internal static SqliteException? Within(Exception? error)
    {
        while (error is not (null or SqliteException or DaybookException))
            error = error.InnerException;
        return error as SqliteException;
    }

    /// <summary>The statement or its values are wrong, and will be the next time too.</summary>
    internal static bool IsRefusal(SqliteException error) =>
        error.SqliteErrorCode is raw.SQLITE_ERROR or raw.SQLITE_CONSTRAINT or raw.SQLITE_MISMATCH or raw.SQLITE_TOOBIG or raw.SQLITE_RANGE;

    private static string NameOf(int code) => code switch
    {
        raw.SQLITE_BUSY => "SQLITE_BUSY",
        raw.SQLITE_LOCKED => "SQLITE_LOCKED",
        raw.SQLITE_PROTOCOL => "SQLITE_PROTOCOL",
        raw.SQLITE_FULL => "SQLITE_FULL",
        raw.SQLITE_NOMEM => "SQLITE_NOMEM",
        _ => "*",
    };

    internal static DaybookException Corrupted(string path, string what, Exception? inner = null) => new(ErrorCode.Corrupted,
        $"The read model database '{path}' {what}. Read models can be rebuilt from the journals: move the file away to rebuild it.", inner);

    internal static DaybookException Newer(string path, long format) => new(ErrorCode.NewerFormat,
        $"The read model database '{path}' has format {format}; this version of Daybook supports up to {SqliteSchema.Format}.");

    internal static DaybookException BadDocument(string path, string table, string key, Type type, Exception? error) =>
        new(ErrorCode.Corrupted,
        $"The document '{key}' in table {table} of '{path}' cannot be read as {type.Name}: {error?.Message ?? "it is null"} If the " +
        "document type has changed, give its projection a higher version.", error);

    internal static DaybookException NotMade(string path, ProjectionId projection, Exception error) =>
        new(ErrorCode.InvalidArgument, $"The tables of projection {projection} cannot be created in '{path}': {error.Message}", error);

    internal static DaybookException Lost(string path, ProjectionId projection) => new(ErrorCode.Unavailable,
        $"The tables of projection {projection} are gone from '{path}'. A running book rebuilds them; try again later.");

    internal static DaybookException Closed(string path) => new(ErrorCode.Closed, $"The read model database '{path}' was closed.");
}
