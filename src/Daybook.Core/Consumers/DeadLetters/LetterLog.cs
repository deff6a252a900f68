using Microsoft.Extensions.Logging;

namespace Daybook.Reactions;

/// <summary>What dead letters log.</summary>
internal static partial class LetterLog
{
    [LoggerMessage(1330, LogLevel.Warning,
        "Reaction '{Reaction}' dead-lettered version {Version} of stream '{Stream}' after {Attempts} attempts: {Error}")]
    public static partial void DeadLettered(
        this ILogger logger, string reaction, StreamId stream, StreamVersion version, int attempts, string error);

    [LoggerMessage(1331, LogLevel.Warning,
        "The dead letters of reaction '{Reaction}' use {Used} of {Limit} slots. Replay or drop some; at the limit the reaction parks")]
    public static partial void LettersNearLimit(this ILogger logger, string reaction, int used, int limit);

    [LoggerMessage(1332, LogLevel.Information,
        "The dead letter of '{Reaction}' for version {Version} of stream '{Stream}' was replayed")]
    public static partial void LetterReplayed(this ILogger logger, string reaction, StreamId stream, StreamVersion version);

    [LoggerMessage(1333, LogLevel.Warning,
        "Replaying the dead letter of '{Reaction}' for version {Version} of stream '{Stream}' failed: {Error}")]
    public static partial void ReplayFailed(this ILogger logger, string reaction, StreamId stream, StreamVersion version, string error);

    [LoggerMessage(1334, LogLevel.Information,
        "The dead letter of '{Reaction}' for version {Version} of stream '{Stream}' was dropped")]
    public static partial void LetterDropped(this ILogger logger, string reaction, StreamId stream, StreamVersion version);

    [LoggerMessage(1872, LogLevel.Warning,
        "Command {Id} of the outbox became the dead letter for version {Version} of '{Stream}': {Error}")]
    public static partial void CommandLettered(this ILogger logger, Guid id, StreamId stream, StreamVersion version, string error);

    [LoggerMessage(1873, LogLevel.Warning,
        "The dead letters of the outbox use {Used} of {Limit} slots. Replay or drop some; at the limit rejected rows stay in the table")]
    public static partial void OutboxNearLimit(this ILogger logger, int used, int limit);
}
