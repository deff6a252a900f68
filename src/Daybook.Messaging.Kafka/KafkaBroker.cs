using Confluent.Kafka;
using Daybook.Scheduling;

namespace Daybook.Messaging.Kafka;

/// <summary>
/// Publishes events to a Kafka topic. Each partition of the book goes to the topic partition with the same number, with the stream as the
/// message key. The topic must exist and have at least as many partitions as the book.
/// </summary>
/// <remarks>
/// Each batch is a transaction, so consumers with the isolation level <c>read_committed</c> see each event once. Each partition has its own
/// transactional id (<see cref="Producer.Name"/>), so Kafka fences an owner as soon as its successor has started. Each locally owned
/// partition uses one producer with a few threads.
/// </remarks>
public sealed class KafkaBroker : IBroker
{
    private readonly ClientConfig _config;
    private readonly string _topic;

    /// <summary>Creates a publisher that sends events to a Kafka topic through the given bootstrap servers.</summary>
    /// <param name="servers">One or more servers: <c>a:9092,b:9092</c>.</param>
    /// <param name="topic">The topic.</param>
    public KafkaBroker(string servers, string topic)
        : this(new ClientConfig { BootstrapServers = servers }, topic)
    {
    }

    /// <summary>
    /// Creates a publisher that sends events to a Kafka topic, using client settings such as credentials and certificates.
    /// </summary>
    /// <param name="config">
    /// The client settings. Pass a <see cref="ProducerConfig"/> to include producer settings. If the topic has a smaller
    /// <c>max.message.bytes</c> than 1,000,000, set <see cref="ClientConfig.MessageMaxBytes"/> to it, so that only the event that is too
    /// large parks the outlet.
    /// </param>
    /// <param name="topic">The topic.</param>
    public KafkaBroker(ClientConfig config, string topic)
    {
        ArgumentNullException.ThrowIfNull(config);
        ArgumentException.ThrowIfNullOrEmpty(topic);
        (_config, _topic) = (config, topic);
    }

    /// <summary>How long to wait for a response from Kafka before retrying. Default 10 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>A callback that receives the Kafka client's log messages, on the client's threads. By default they are discarded.</summary>
    /// <remarks>Publishing errors are reported either way.</remarks>
    public Action<LogMessage> Log { get; init; } = static _ => { };

    /// <inheritdoc/>
    public async ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(producer);
        return await Scheduler.ThreadPool.RunAsync(() => Claim(producer), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The last message is read after Kafka has ended what an earlier owner left open.</summary>
    private KafkaPublisher Claim(Producer producer)
    {
        var place = new TopicPartition(_topic, producer.Partition.Value);
        IProducer<string, byte[]>? client = null;
        try
        {
            using var log = new TopicLog(_config, place, Timeout, Log);
            log.RequirePartitions(producer.Partitions);
            client = new ProducerBuilder<string, byte[]>(Config(producer)).SetLogHandler((_, message) => Log(message)).Build();
            client.InitTransactions(Timeout);
            return new KafkaPublisher(client, place, log.Last(), () => ReadLast(place), Timeout);
        }
        catch (Exception error)
        {
            client?.Dispose();
            throw error is KafkaException kafka ? KafkaErrors.Meaning(kafka, place) : error;
        }
    }

    private LastMessage? ReadLast(TopicPartition place)
    {
        using var log = new TopicLog(_config, place, Timeout, Log);
        return log.Last();
    }

    private ProducerConfig Config(Producer producer) => new(new Dictionary<string, string>(_config))
    {
        TransactionalId = producer.Name,
        EnableIdempotence = true,
        AllowAutoCreateTopics = false,
    };
}
