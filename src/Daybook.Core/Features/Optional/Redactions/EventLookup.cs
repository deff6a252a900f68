using System.Runtime.CompilerServices;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Reads the events that a redaction needs.</summary>
internal static class EventLookup
{
    /// <returns>Null if the stream has no such version.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: the event was deleted.</exception>
    public static async ValueTask<RecordedEvent?> EventAtAsync(
        this IPartitionClient partitions, StreamId stream, long version, CancellationToken cancellationToken) =>
        await partitions.ReadEventsAsync(stream, new StreamVersion(version), ReadDirection.Backwards, cancellationToken)
            .FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false) is { } found && found.Version.Value == version ? found : null;

    /// <summary>The events of a stream that have not been deleted, newest first.</summary>
    public static IAsyncEnumerable<RecordedEvent> RemainingEventsAsync(
        this IPartitionClient partitions, StreamId stream, CancellationToken cancellationToken) =>
        partitions.ReadEventsAsync(stream, null, ReadDirection.Backwards, cancellationToken).UntilDeletedAsync(cancellationToken);

    /// <summary>Ends a backward read at the first event that was deleted.</summary>
    public static async IAsyncEnumerable<RecordedEvent> UntilDeletedAsync(
        this IAsyncEnumerable<RecordedEvent> backwards, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var events = backwards.GetAsyncEnumerator(cancellationToken);
        await using var disposing = events.ConfigureAwait(false);
        while (await HasNextAsync().ConfigureAwait(false))
            yield return events.Current;

        async ValueTask<bool> HasNextAsync()
        {
            try
            {
                return await events.MoveNextAsync().ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
            {
                return false;
            }
        }
    }
}
