namespace Daybook.Messaging.Kafka;

/// <summary>
/// Checks, at each claim of one partition, that the topic is large enough. A server that has just started, or has not heard of a new topic
/// yet, reports it as unknown. Like librdkafka, this believes it only after <c>topic.metadata.propagation.max.ms</c>.
/// </summary>
internal sealed class TopicCheck(string topic, TimeSpan propagation)
{
    private Absence? _absence;

    /// <param name="producer">Who claims the partition.</param>
    /// <param name="countPartitions">Asks a server; returns 0 for an unknown topic.</param>
    internal void Require(Producer producer, Func<int> countPartitions)
    {
        var earlier = Interlocked.Exchange(ref _absence, null); // any other outcome restarts the wait
        var found = countPartitions();
        var needed = producer.Partitions;
        if (found >= needed)
            return;
        if (found > 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The topic '{topic}' has {found} partitions but the book has {needed}. Add partitions to the topic, then retry.");
        var size = $"{needed} partitions, as many as the book has";
        var absence = earlier?.Epoch == producer.Epoch ? earlier : new Absence(producer.Epoch, TimeProvider.System.GetTimestamp());
        if (TimeProvider.System.GetElapsedTime(absence.Since) >= propagation)
            throw new DaybookException(ErrorCode.InvalidArgument, $"There is no topic '{topic}'. Create it with {size}.");
        _absence = absence;
        throw new DaybookException(ErrorCode.Unavailable,
            $"Kafka does not know the topic '{topic}' yet. If it does not exist, create it with {size}.");
    }

    private sealed record Absence(Epoch Epoch, long Since);
}
