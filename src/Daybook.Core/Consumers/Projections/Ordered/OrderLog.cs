using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

internal static partial class OrderLog
{
    [LoggerMessage(1950, LogLevel.Warning, "{Projection} has left the book's order, because other partitions continue while one is parked. "
        + "If its rows depend on the order of several streams, rebuild it after correcting the cause")]
    internal static partial void LeftOrder(this ILogger logger, string projection);
}
