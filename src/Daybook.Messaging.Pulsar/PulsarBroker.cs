using System.Buffers;
using System.Collections.Concurrent;
using Daybook.Scheduling;
using DotPulsar;
using DotPulsar.Abstractions;
using DotPulsar.Extensions;

namespace Daybook.Messaging.Pulsar;

/// <summary>
/// Publishes events to a partitioned Pulsar topic. Each partition of the book goes to the topic partition with the same number, with the
/// stream as the message key. Create the topic with as many partitions as the book, in a namespace with deduplication.
/// </summary>
/// <remarks>
/// Each partition has an exclusive producer, so Pulsar fences an owner as soon as its successor has started. The client resends
/// unacknowledged messages after a lost connection, and relies on deduplication to drop repeats. The outlet parks if partitions are missing
/// or deduplication is off.
/// </remarks>
public sealed class PulsarBroker : IBroker
{
    private static readonly TimeSpan s_retryInterval = TimeSpan.FromMilliseconds(100); // also for a reader that is not connected yet

    private readonly Func<IPulsarClient> _connect;
    private readonly string _topic;
    private readonly ConcurrentDictionary<string, string> _newNames = new();
    private volatile int _checkedPartitions;

    /// <summary>Creates a publisher that sends events to a topic at the given Pulsar service URL.</summary>
    /// <param name="url">The service: <c>pulsar://localhost:6650</c>.</param>
    /// <param name="topic">The topic: <c>persistent://public/default/shop-events</c>.</param>
    public PulsarBroker(Uri url, string topic)
        : this(() => PulsarClient.Builder().ServiceUrl(url).RetryInterval(s_retryInterval).Build(), topic)
    {
    }

    /// <summary>
    /// Creates a publisher that sends events to a Pulsar topic through clients from your factory, which can set credentials and
    /// certificates.
    /// </summary>
    /// <param name="connect">Makes a client, which is disposed of when the partition is lost.</param>
    /// <param name="topic">The topic: <c>persistent://public/default/shop-events</c>.</param>
    public PulsarBroker(Func<IPulsarClient> connect, string topic)
    {
        ArgumentNullException.ThrowIfNull(connect);
        ArgumentException.ThrowIfNullOrEmpty(topic);
        _connect = connect;
        _topic = topic;
    }

    /// <summary>How long to wait for a response from Pulsar before retrying. Default 10 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The service's maximum message size (<c>maxMessageSize</c>) in bytes, including headers. Default 5 MiB.</summary>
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
            var sender = await ConnectAsync(client, topic, _newNames.GetValueOrDefault(producer.Name, producer.Name), either.Token)
                .ConfigureAwait(false);
            var end = await TopicEnd.ReadAsync(client, topic, either.Token).ConfigureAwait(false);
            var gaps = await TopicEnd.FindGapsAsync(client, topic, end, () => limit.CancelAfter(Timeout), either.Token)
                .ConfigureAwait(false);
            return new PulsarPublisher(client, sender, end, MaxMessageBytes, Timeout) { Gaps = gaps, Rename = () => Rename(producer) };
        }
        catch (Exception error)
        {
            await client.DisposeAsync().ConfigureAwait(false);
            throw cancellationToken.IsCancellationRequested ? error : PulsarErrors.Meaning(error, topic) ?? error;
        }
    }

    private static async Task<IProducer<ReadOnlySequence<byte>>> ConnectAsync(
        IPulsarClient client, string topic, string name, CancellationToken cancellationToken)
    {
        var sender = client.NewProducer()
            .Topic(topic).ProducerName(name).ProducerAccessMode(ProducerAccessMode.ExclusiveWithFencing)
            .MaxPendingMessages(PulsarPublisher.MaxPending).Create();
        var state = await sender.State.OnStateChangeTo(ProducerState.Connected, cancellationToken).ConfigureAwait(false);
        if (state == ProducerState.Connected)
            return sender;
        for (var attempt = 0; attempt < 10; attempt++) // the client changes the state before it keeps the cause
        {
            if (await PulsarErrors.FaultOfAsync(sender).ConfigureAwait(false) is { } fault)
                throw fault;
            await Task.Delay(s_retryInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
        throw new DaybookException(ErrorCode.Unavailable, $"Pulsar does not accept a producer for topic '{topic}': it is {state}.");
    }

    /// <summary>
    /// Pulsar remembers a name's highest sequence id longer than its messages. After a restore, it would drop new events under that name.
    /// Otherwise the name must stay, so that Pulsar drops a message that an earlier claim is still storing.
    /// </summary>
    private void Rename(Producer producer) => _newNames[producer.Name] = $"{producer.Name}-{Scheduler.ThreadPool.NewId():N}";
}
