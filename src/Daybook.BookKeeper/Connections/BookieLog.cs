using Daybook.BookKeeper.Wire;
using Daybook.Diagnostics;
using Daybook.ZooKeeper.Connecting;
using Microsoft.Extensions.Logging;

namespace Daybook.BookKeeper.Connections;

/// <summary>The log of the connections to one bookie. An outage lasts from a lost connection to the next answer.</summary>
internal sealed partial class BookieLog(BookieId bookie, ILogger log, TimeProvider time)
{
    private readonly ConditionLog _outage = new(time);
    private volatile string? _kind;

    public void Connected(string host, int port)
    {
        if (!_outage.IsActive)
            LogConnected(log, bookie, host, port);
    }

    /// <summary>A connection has brought its first answer.</summary>
    public void Answered()
    {
        if (_outage.End(out var outage))
            LogBack(log, bookie, outage.Duration);
    }

    /// <summary>A connection has ended, or could not be opened.</summary>
    public void Lost(Exception reason, int pending)
    {
        // A bookie that comes back with a TLS or protocol problem needs another remedy than one that is down.
        var kind = reason is TlsFailedException tls ? $"{tls.Status}" : reason is MalformedFrameException ? "malformed" : "lost";
        if (kind != _kind)
            _outage.End(out _);
        _kind = kind;
        if (!_outage.Observe(out var outage))
            return;
        var text = TlsStreams.ReasonOf(reason);
        if (outage.Count > 1)
            LogStillDown(log, bookie, outage.Duration, outage.Count, text);
        else if (reason is MalformedFrameException)
            LogMalformed(log, bookie, pending, text);
        else
            LogLost(log, bookie, pending, text);
    }

    [LoggerMessage(7004, LogLevel.Critical, "The caller of {Operation} on bookie {Bookie} failed to process the response; this is a bug")]
    public static partial void ReceiverFailed(ILogger logger, BookieId bookie, BookieOperation operation, Exception failure);

    [LoggerMessage(7001, LogLevel.Information, "Connected to bookie {Bookie} at {Host}:{Port}")]
    private static partial void LogConnected(ILogger logger, BookieId bookie, string host, int port);

    [LoggerMessage(7002, LogLevel.Warning, "Lost the connection to bookie {Bookie}, with {Pending} requests in flight: {Reason}")]
    private static partial void LogLost(ILogger logger, BookieId bookie, int pending, string reason);

    [LoggerMessage(7003, LogLevel.Error,
        "Bookie {Bookie} sent a malformed response; its connection is closed, with {Pending} requests in flight: {Reason}")]
    private static partial void LogMalformed(ILogger logger, BookieId bookie, int pending, string reason);

    [LoggerMessage(7020, LogLevel.Warning, "Bookie {Bookie} has been unavailable for {Duration}, over {Attempts} attempts: {Reason}")]
    private static partial void LogStillDown(ILogger logger, BookieId bookie, TimeSpan duration, long attempts, string reason);

    [LoggerMessage(7021, LogLevel.Information, "Bookie {Bookie} is available again after {Duration}")]
    private static partial void LogBack(ILogger logger, BookieId bookie, TimeSpan duration);
}
