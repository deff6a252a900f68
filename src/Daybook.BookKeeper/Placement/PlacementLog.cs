using Microsoft.Extensions.Logging;

namespace Daybook.BookKeeper.Placement;

internal static partial class PlacementLog
{
    [LoggerMessage(7005, LogLevel.Warning, "The registration at {Path} is ignored: {Problem}")]
    public static partial void BadRegistration(ILogger logger, string path, string problem);

    [LoggerMessage(7006, LogLevel.Information, "{Writable} bookies are writable, {ReadOnly} are read-only")]
    public static partial void Bookies(ILogger logger, int writable, int readOnly);

    [LoggerMessage(7007, LogLevel.Error, "The bookie lists are not being updated, because ZooKeeper rejected the watch")]
    public static partial void Ended(ILogger logger, Exception error);

    [LoggerMessage(7008, LogLevel.Warning, "{Bookie} failed a write and is excluded from placement for {Time}")]
    public static partial void Avoided(ILogger logger, BookieId bookie, TimeSpan time);
}
