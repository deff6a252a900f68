using Microsoft.Extensions.Logging;

namespace Daybook.Postgres;

internal static partial class SupervisorLog
{
    [LoggerMessage(4001, LogLevel.Information, "Projection {Build} has caught up and is shown from now on")]
    internal static partial void Switched(this ILogger logger, string build);

    [LoggerMessage(4002, LogLevel.Information, "Projection {Build} is not shown yet: {Reason}")]
    internal static partial void NotSwitched(this ILogger logger, string build, string reason);

    [LoggerMessage(4003, LogLevel.Error, "Projection {Build} cannot be built: {Reason}")]
    internal static partial void NotMade(this ILogger logger, string build, string reason);

    [LoggerMessage(4004, LogLevel.Warning, "The projection builds in {Database} cannot be supervised; running builds continue: {Reason}")]
    internal static partial void Unsupervised(this ILogger logger, string? database, string reason);

    [LoggerMessage(4017, LogLevel.Warning, "Projection {Build} cannot be shown, because its columns differ: {Reason}")]
    internal static partial void Blocked(this ILogger logger, string build, string reason);

    [LoggerMessage(4023, LogLevel.Information, "Projection {Build} has a new index, {Index}: {Columns}")]
    internal static partial void IndexBuilt(this ILogger logger, string build, string index, string columns);

    [LoggerMessage(4024, LogLevel.Information, "The index {Index} of projection {Build} was dropped, because it is not declared")]
    internal static partial void IndexDropped(this ILogger logger, string index, string build);

    [LoggerMessage(4025, LogLevel.Warning, "The indexes of projection {Projection} cannot be updated, so queries may be slow: {Reason}")]
    internal static partial void IndexFailed(this ILogger logger, string projection, string reason);

    [LoggerMessage(1026, LogLevel.Information, "The projection builds are supervised again after {Duration}")]
    internal static partial void SupervisedAgain(this ILogger logger, TimeSpan duration);
}
