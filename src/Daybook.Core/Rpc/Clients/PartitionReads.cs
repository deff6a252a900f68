using System.Runtime.CompilerServices;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>Reads that are composed of several requests.</summary>
internal static class PartitionReads
{
    /// <summary>The streams whose names have a prefix, partition by partition.</summary>
    public static async IAsyncEnumerable<StreamSummary> StreamsAsync(
        this IPartitionClient partitions, string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var partition in partitions.Map.WithPrefix(prefix))
        {
            for (StreamPage? page = null; page is null || page.Next != default;)
            {
                page = await partitions.ListStreamsAsync(partition, prefix, page?.Next ?? default, cancellationToken)
                    .ConfigureAwait(false);
                foreach (var stream in page.Streams)
                    yield return stream;
            }
        }
    }

    /// <summary>The events of a stream that were not truncated, newest first.</summary>
    public static IAsyncEnumerable<RecordedEvent> KeptEventsAsync(
        this IPartitionClient partitions, StreamId stream, CancellationToken cancellationToken) =>
        partitions.ReadEventsAsync(stream, null, ReadDirection.Backwards, cancellationToken).UntilTruncated();
}
