using Microsoft.Extensions.Logging;

namespace Daybook.Postgres.Store;

/// <summary>The log events of the store's server and of the coordinator.</summary>
internal static partial class StoreLog
{
    [LoggerMessage(1420, LogLevel.Information, "The schema {Schema} of the {Database} is migrated to format {Format}")]
    internal static partial void Migrated(this ILogger logger, string schema, string database, int format);

    [LoggerMessage(1421, LogLevel.Warning, "The {Database} has failed over or was replaced, and has all commits; the book continues")]
    internal static partial void Confirmed(this ILogger logger, string database);

    [LoggerMessage(1422, LogLevel.Critical, "The book is stopped: {Reason}")]
    internal static partial void Stopped(this ILogger logger, string reason);

    [LoggerMessage(1423, LogLevel.Warning,
        "The {Database} hides its timeline, so a failover that loses commits is detected only by the processes that are running")]
    internal static partial void TimelineHidden(this ILogger logger, string database);

    [LoggerMessage(1424, LogLevel.Warning, "Leases cannot be renewed or acquired: {Reason}")]
    internal static partial void LeasesUnavailable(this ILogger logger, string reason);

    [LoggerMessage(1425, LogLevel.Information, "Leases can be renewed again after {Duration}")]
    internal static partial void LeasesAvailable(this ILogger logger, TimeSpan duration);

    [LoggerMessage(1426, LogLevel.Warning, "This process has lost {Count} leases, because it could not renew them in time")]
    internal static partial void LeasesLost(this ILogger logger, int count);

    [LoggerMessage(1427, LogLevel.Warning,
        "The {Database} has the encoding {Encoding}: {Consequence}. Dump it, and restore it into a database with the encoding UTF8")]
    internal static partial void NotUtf8(this ILogger logger, string database, string encoding, string consequence);
}
