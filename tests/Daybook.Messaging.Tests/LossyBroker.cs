namespace Daybook.Messaging.Tests;

/// <summary>As with NATS, a publisher fails once the log is not as it left it.</summary>
internal sealed class LossyBroker : IBroker, IPublisher
{
    private readonly List<OutgoingMessage> _messages = [];

    public Producer? Producer { get; private set; }

    public bool IsDown { get; set; }

    /// <summary>Whether even claims fail.</summary>
    public bool IsUnreachable { get; set; }

    /// <summary>All events are in one stream, and numbered like their versions.</summary>
    public IEnumerable<long> Numbers => _messages.Select(message => message.Recorded.Version.Value);

    public LastMessage? Last { get; private set; }

    public void Lose(int count)
    {
        _messages.RemoveRange(_messages.Count - count, count);
        Producer = null;
    }

    public ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default)
    {
        if (IsUnreachable)
            throw new DaybookException(ErrorCode.Unavailable, "The broker does not answer.");
        Producer = producer;
        Last = _messages is [.., var last]
            ? LastMessage.Read("the list", name => last.Headers.FirstOrDefault(header => header.Key == name).Value)
            : null;
        return new(this);
    }

    public ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
    {
        if (IsDown || Producer is null)
            throw new DaybookException(ErrorCode.Unavailable, "The broker does not answer.");
        _messages.AddRange(messages);
        return default;
    }

    public ValueTask DisposeAsync() => default;
}
