using Daybook.Messaging;

namespace Daybook.Testing.Tests.Lives;

/// <summary>A broker's topic in memory. As with NATS, a publisher fails once another one has appended to its partition.</summary>
internal sealed class Topic(Outside outside) : IBroker
{
    public const string Outlet = "reaction:movements";

    private readonly Dictionary<PartitionId, List<OutgoingMessage>> _logs = [];

    /// <summary>The keys that it has more than once.</summary>
    public IEnumerable<string> Duplicates =>
        _logs.Values.SelectMany(log => log).CountBy(message => message.Content.Key).Where(key => key.Value > 1).Select(key => key.Key);

    public ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default)
    {
        outside.Called(Outlet, null);
        if (outside.HasOutage)
            throw Unavailable();
        _logs.TryAdd(producer.Partition, []);
        return new(new Publisher(_logs[producer.Partition], outside));
    }

    /// <summary>Drops the last messages of a partition. One at or after an offset stays, so that an outlet can continue from it.</summary>
    /// <returns>How many are lost.</returns>
    public int LoseTail(PartitionId partition, JournalOffset readable, Random random)
    {
        var log = _logs.GetValueOrDefault(partition, []);
        var most = log.Count(message => message.Recorded.Position.Offset >= readable) - 1;
        if (most < 1)
            return 0;
        var lost = log[^random.Next(1, most + 1)..];
        log.RemoveRange(log.Count - lost.Count, lost.Count);
        var published = outside.Effects.Published.Except(lost.Select(message => message.Content.Key));
        outside.Effects = outside.Effects with { Published = published };
        return lost.Count;
    }

    private static DaybookException Unavailable() => new(ErrorCode.Unavailable, "The broker is down, or has another publisher.");

    private sealed class Publisher(List<OutgoingMessage> log, Outside outside) : IPublisher
    {
        private int _expected = log.Count;

        public LastMessage? Last { get; } = log is [.., var last]
            ? LastMessage.Read("the topic", name => last.Headers.FirstOrDefault(header => header.Key == name).Value)
            : null;

        public ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
        {
            outside.Called(Outlet, null);
            if (outside.HasOutage || log.Count != _expected)
                throw Unavailable();
            log.AddRange(messages);
            _expected = log.Count;
            var published = outside.Effects.Published.Union(messages.Select(message => message.Content.Key));
            outside.Effects = outside.Effects with { Published = published };
            return ValueTask.CompletedTask;
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
