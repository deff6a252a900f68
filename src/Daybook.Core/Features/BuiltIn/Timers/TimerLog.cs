using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

internal static partial class TimerLog
{
    [LoggerMessage(1110, LogLevel.Error, "The timer command {Command} ({CommandId}), due at {Due}, failed and goes to 'failed_timers'")]
    public static partial void TimerFailed(this ILogger logger, string command, Guid commandId, DateTimeOffset due, Exception? error);

    [LoggerMessage(1113, LogLevel.Information, "The timer command {Command} ({CommandId}) was decided without effect: {Reason}")]
    public static partial void TimerRejected(this ILogger logger, string command, Guid commandId, string reason);

    [LoggerMessage(1114, LogLevel.Error, "Timers of partition {Partition} are not being sent: {Reason}")]
    public static partial void TimersUnsent(this ILogger logger, PartitionId partition, string reason);

    [LoggerMessage(1115, LogLevel.Warning, "Partition {Partition} may have pending timers, but AddTimers() was not called: {Reason}")]
    public static partial void TimersUnknown(this ILogger logger, PartitionId partition, string reason);

    [LoggerMessage(1118, LogLevel.Warning,
        "{Command} sets or cancels a timer of {State}, and the {Other} with the same key has a timer of that name, which is {Result}. " +
        "Name the state of each timer")]
    public static partial void TimerAmbiguous(this ILogger logger, string command, string state, string other, string result);
}
