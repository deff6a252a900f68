using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.ZooKeeper.Sessions;

/// <summary>The log of a session, or of the successive sessions of a <see cref="SessionKeeper"/>, since an outage outlasts them.</summary>
internal sealed partial class SessionLog(ZooKeeperOptions options)
{
    private readonly ILogger _logger = options.Logging.CreateSafeLogger("Daybook.ZooKeeper");
    private readonly ConditionLog _outage = new(options.Time);
    private readonly ConditionLog _ends = new(options.Time);

    public void Established(long session, ZooKeeperState state, string host, TimeSpan timeout)
    {
        var isNews = !_outage.IsActive;
        if (_outage.End(out var outage))
        {
            LogBack(_logger, options.ConnectString, outage.Duration);
            isNews = true;
        }
        _ends.End(out _);
        if (isNews)
            LogEstablished(_logger, session, state, host, timeout);
    }

    public void Lost(long session, string host, string reason)
    {
        if (_outage.Observe(out _))
            LogLost(_logger, session, host, reason);
    }

    /// <param name="host">The server that gave no session.</param>
    /// <param name="reason">Why.</param>
    /// <param name="areAllTried">Whether no other server is left to try in this round.</param>
    public void Refused(string host, string reason, bool areAllTried)
    {
        LogRefused(_logger, host, reason);
        if (areAllTried && _outage.Observe(out var outage))
            LogUnreachable(_logger, options.ConnectString, outage.Duration, host, reason);
    }

    public void Ended(long session, ZooKeeperState state, string reason)
    {
        if (_ends.Observe(out _))
            LogEnded(_logger, session, state, reason);
    }

    [LoggerMessage(6001, LogLevel.Information, "Session {Session:x} is {State} on {Host}, timeout {Timeout}")]
    private static partial void LogEstablished(ILogger logger, long session, ZooKeeperState state, string host, TimeSpan timeout);

    [LoggerMessage(6002, LogLevel.Warning, "Session {Session:x} lost its server {Host}: {Reason}")]
    private static partial void LogLost(ILogger logger, long session, string host, string reason);

    [LoggerMessage(6003, LogLevel.Error, "Session {Session:x} has ended ({State}): {Reason}")]
    private static partial void LogEnded(ILogger logger, long session, ZooKeeperState state, string reason);

    [LoggerMessage(6004, LogLevel.Debug, "No session on {Host}: {Reason}")]
    private static partial void LogRefused(ILogger logger, string host, string reason);

    [LoggerMessage(6010, LogLevel.Warning, "ZooKeeper at {Servers} has been unreachable for {Duration}. Last attempt, on {Host}: {Reason}")]
    private static partial void LogUnreachable(ILogger logger, string servers, TimeSpan duration, string host, string reason);

    [LoggerMessage(6011, LogLevel.Information, "ZooKeeper at {Servers} is reachable again after {Duration}")]
    private static partial void LogBack(ILogger logger, string servers, TimeSpan duration);
}
