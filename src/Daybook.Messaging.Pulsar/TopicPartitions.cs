using DotPulsar;
using DotPulsar.Abstractions;
using DotPulsar.Extensions;

namespace Daybook.Messaging.Pulsar;

/// <summary>
/// Checks the number of partitions of a topic. A service that creates topics on demand accepts messages for a partition that the topic
/// does not have, and consumers of the topic never get them.
/// </summary>
internal static class TopicPartitions
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it has fewer.</exception>
    internal static async ValueTask RequireAsync(IPulsarClient client, string topic, int count, CancellationToken cancellationToken)
    {
        // The client has no call for the number, but its reader returns one id for each partition.
        await using var reader = client.NewReader().Topic(topic).StartMessageId(MessageId.Latest).Create();
        var ends = (await reader.GetLastMessageIds(cancellationToken).ConfigureAwait(false)).ToArray();
        if (ends is [{ Partition: < 0 } only] && !only.Topic.EndsWith("-partition-0", StringComparison.Ordinal))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"There is no partitioned topic '{topic}'. Create it with {count} partitions, as many as the book has. If the service " +
                "has created an empty topic of that name on demand, delete that first.");
        if (ends.Length < count)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The topic '{topic}' has {ends.Length} partitions but the book has {count}. Add partitions to the topic, then retry.");
    }
}
