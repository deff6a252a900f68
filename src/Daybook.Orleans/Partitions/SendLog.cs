using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Partitions;

/// <summary>Logs the one-way calls that Orleans does not take. Whoever waits for their answers sends again, and then times out.</summary>
internal sealed partial class SendLog(ILogger<SendLog> logger, TimeProvider time)
{
    private readonly ConditionLog _failures = new(time);

    /// <summary>Wraps a way of sending; the result does not throw.</summary>
    public Func<T[], Task> Watching<T>(Func<T[], Task> send) => async items =>
    {
        try
        {
            await send(items).ConfigureAwait(false);
            if (_failures.End(out var episode))
                LogSent(logger, episode.Count);
        }
        catch (Exception e)
        {
            if (_failures.Observe(out var episode))
                LogFailed(logger, episode.Count, e.Message);
        }
    };

    [LoggerMessage(3010, LogLevel.Warning, "Messages to another process could not be sent ({Count} calls so far): {Reason}")]
    private static partial void LogFailed(ILogger logger, long count, string reason);

    [LoggerMessage(3011, LogLevel.Information, "Messages to other processes are being delivered again; {Count} calls failed")]
    private static partial void LogSent(ILogger logger, long count);
}
