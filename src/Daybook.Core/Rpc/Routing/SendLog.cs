using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Rpc;

/// <summary>Logs the calls that the transport does not take. Whoever waits for their responses sends again, and then times out.</summary>
internal sealed partial class SendLog(ILogger logger, TimeProvider time)
{
    private readonly ConditionLog _failures = new(time);

    /// <summary>Never throws.</summary>
    public async Task WatchAsync(Func<Task> send)
    {
        try
        {
            await send().ConfigureAwait(false);
            if (_failures.End(out var episode))
                LogSent(logger, episode.Count);
        }
        catch (Exception e)
        {
            Failed(e);
        }
    }

    public void Failed(Exception why)
    {
        if (_failures.Observe(out var episode))
            LogFailed(logger, episode.Count, why.Message);
    }

    [LoggerMessage(3010, LogLevel.Warning, "Messages to another process could not be sent ({Count} calls so far): {Reason}")]
    private static partial void LogFailed(ILogger logger, long count, string reason);

    [LoggerMessage(3011, LogLevel.Information, "Messages to other processes are being delivered again; {Count} calls failed")]
    private static partial void LogSent(ILogger logger, long count);
}
