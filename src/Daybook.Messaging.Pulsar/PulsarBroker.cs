using DotPulsar;
using DotPulsar.Abstractions;
using DotPulsar.Extensions;

namespace Daybook.Messaging.Pulsar;

/// <summary>
/// Publishes to a partitioned topic: the events of partition 3 of the book to partition 3 of the topic, with the stream as key. Create the
/// topic with as many partitions as the book, in a namespace with deduplication.
/// </summary>
/// <remarks>
/// Each partition has an exclusive producer, so Pulsar refuses an owner as soon as its successor has started. The client sends again what
/// was not answered when it lost a connection; only a namespace with deduplication drops what it has already. The outlet parks if
/// partitions are missing or deduplication is off.
/// </remarks>
public sealed class PulsarBroker : IBroker
{
    private static readonly TimeSpan s_retryInterval = TimeSpan.FromMilliseconds(100); // also for a reader that is not connected yet

    private readonly Func<IPulsarClient> _connect;
    private readonly string _topic;
    private volatile int _checkedPartitions;

    /// <summary>Names a service and a topic.</summary>
    /// <param name="url">The service: <c>pulsar://localhost:6650</c>.</param>
    /// <param name="topic">The topic: <c>persistent://public/default/shop-events</c>.</param>
    public PulsarBroker(Uri url, string topic)
        : this(() => PulsarClient.Builder().ServiceUrl(url).RetryInterval(s_retryInterval).Build(), topic)
    {
    }

    /// <summary>Connects with settings, such as credentials and certificates.</summary>
    /// <param name="connect">Makes a client, which is disposed of when the partition is lost.</param>
    /// <param name="topic">The topic: <c>persistent://public/default/shop-events</c>.</param>
    public PulsarBroker(Func<IPulsarClient> connect, string topic)
    {
        ArgumentNullException.ThrowIfNull(connect);
        ArgumentException.ThrowIfNullOrEmpty(topic);
        (_connect, _topic) = (connect, topic);
    }

    /// <summary>How long an answer is waited for, before the outlet begins again. Default 10 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The greatest message that the service takes, headers included (<c>maxMessageSize</c>). Default 5 MiB.</summary>
    public int MaxMessageBytes { get; init; } = 5 * 1024 * 1024;

    /// <inheritdoc/>
    public async ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(producer);
        var topic = $"{_topic}-partition-{producer.Partition}";
        var client = _connect();
        using var limit = new CancellationTokenSource(Timeout, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            if (_checkedPartitions < producer.Partitions)
            {
                await TopicPartitions.RequireAsync(client, _topic, producer.Partitions, either.Token).ConfigureAwait(false);
                _checkedPartitions = producer.Partitions;
            }
            var sender = client.NewProducer()
                .Topic(topic).ProducerName(producer.Name).ProducerAccessMode(ProducerAccessMode.ExclusiveWithFencing)
                .MaxPendingMessages(PulsarPublisher.MaxPending).Create();
            var state = await sender.State.OnStateChangeTo(ProducerState.Connected, either.Token).ConfigureAwait(false);
            if (state != ProducerState.Connected)
                throw new DaybookException(ErrorCode.Unavailable,
                    $"Pulsar does not accept a producer for topic '{topic}': it is {state}. Check this role's right to produce, and the " +
                    "topic's backlog quota.");
            var last = await TopicEnd.ReadAsync(client, topic, either.Token).ConfigureAwait(false);
            return new PulsarPublisher(client, sender, last, topic, MaxMessageBytes, Timeout);
        }
        catch (Exception error)
        {
            await client.DisposeAsync().ConfigureAwait(false);
            throw cancellationToken.IsCancellationRequested ? error : PulsarErrors.Meaning(error, topic) ?? error;
        }
    }
}
