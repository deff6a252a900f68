using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Rpc;

/// <summary>
/// Logs the messages and requests of other processes that are refused here. Each error code is a condition of its own. Refusals come
/// between messages that are fine, so a condition ends only after a while without any.
/// </summary>
internal sealed partial class RemoteLog(ILogger logger, TimeProvider time)
{
    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(30);

    private readonly ConditionLog<ErrorCode> _refusals = new(time);
    private readonly ConditionLog<string> _foreign = new(time);
    private readonly Dictionary<ErrorCode, long> _refusedAt = [];
    private readonly Lock _lock = new();
    private volatile bool _isRefusing;

    public void Refused(DaybookException why)
    {
        lock (_lock)
        {
            _refusedAt[why.Code] = time.GetTimestamp();
            _isRefusing = true;
        }

        if (!_refusals.Observe(why.Code, out var episode))
            return;
        if (why.IsTransient)
            LogRefusedForNow(logger, episode.Count, why.Message);
        else
            LogRefused(logger, episode.Count, why.Message);
    }

    /// <summary>Notes a message or request that was taken.</summary>
    public void Accepted()
    {
        if (_isRefusing)
            EndQuietConditions();
    }

    /// <summary>Notes that another process has sent a state of another shape.</summary>
    public void Foreign(string category)
    {
        if (_foreign.Observe(category, out _))
            LogForeign(logger, category);
    }

    private void EndQuietConditions()
    {
        lock (_lock)
        {
            foreach (var (code, at) in _refusedAt)
            {
                if (time.GetElapsedTime(at) >= s_quiet && _refusedAt.Remove(code) && _refusals.End(code, out var episode))
                    LogEnded(logger, code, episode.Count);
            }

            _isRefusing = _refusedAt.Count > 0;
        }
    }

    [LoggerMessage(3001, LogLevel.Warning, "A message from another process was rejected ({Count} so far): {Reason}")]
    private static partial void LogRefused(ILogger logger, long count, string reason);

    [LoggerMessage(1020, LogLevel.Information, "A message from another process was temporarily rejected ({Count} so far): {Reason}")]
    private static partial void LogRefusedForNow(ILogger logger, long count, string reason);

    [LoggerMessage(1021, LogLevel.Information,
        "Messages from other processes are no longer rejected with {Code}; {Count} were rejected in total")]
    private static partial void LogEnded(ILogger logger, ErrorCode code, long count);

    [LoggerMessage(1022, LogLevel.Information,
        "Another process has another shape of the state of '{Category}', so its states are folded from their events here")]
    private static partial void LogForeign(ILogger logger, string category);
}
