using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Reads the events that a removal needs.</summary>
internal static class EventLookup
{
    /// <returns>Null if the stream has no such version.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: the event was deleted.</exception>
    public static async ValueTask<RecordedEvent?> EventAtAsync(
        this IPartitionClient partitions, StreamId stream, long version, CancellationToken cancellationToken) =>
        await partitions.ReadEventsAsync(stream, new StreamVersion(version), ReadDirection.Backwards, cancellationToken)
            .FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false) is { } found && found.Version.Value == version ? found : null;
}
