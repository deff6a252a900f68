using System.Collections.Concurrent;
using Confluent.Kafka;
using Daybook.Scheduling;

namespace Daybook.Messaging.Kafka;

/// <summary>
/// Publishes events to a Kafka topic. Each partition of the book goes to the topic partition with the same number, with the stream as the
/// message key. The topic must exist and have at least as many partitions as the book.
/// </summary>
/// <remarks>
/// Events are sent in transactions, so consumers with the isolation level <c>read_committed</c> see each event once. Each partition has its
/// own transactional id (<see cref="Producer.Name"/>), so Kafka fences an owner as soon as its successor has started. Each locally owned
/// partition uses one producer with a few threads.
/// </remarks>
public sealed class KafkaBroker : IBroker
{
    private readonly ClientConfig _config;
    private readonly string _topic;
    private readonly ConcurrentDictionary<string, (Pace Pace, TopicCheck Check)> _partitions = new();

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
    /// <param name="config">The client settings. Pass a <see cref="ProducerConfig"/> to include producer settings.</param>
    /// <param name="topic">The topic.</param>
    public KafkaBroker(ClientConfig config, string topic)
    {
        ArgumentNullException.ThrowIfNull(config);
        ArgumentException.ThrowIfNullOrEmpty(topic);
        _config = config;
        _topic = topic;
    }

    /// <summary>How long to wait for a response from Kafka before retrying. Default 10 s.</summary>
    /// <remarks>While messages take longer than that, the outlet sends fewer at a time and waits up to eight times as long.</remarks>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>A callback that receives the Kafka client's log messages, on the client's threads. By default they are discarded.</summary>
    /// <remarks>Publishing errors are reported either way.</remarks>
    public Action<LogMessage> Log { get; init; } = static _ => { };

    /// <summary>
    /// A callback that supplies a token for the SASL mechanism <c>OAUTHBEARER</c>. It receives a client and the setting
    /// <c>sasl.oauthbearer.config</c>, and must call <see cref="ClientExtensions.OAuthBearerSetToken"/> on that client. Default: none.
    /// </summary>
    /// <remarks>
    /// It is called concurrently, for each new client and before a token expires, so cache the token. If it throws, the login fails and
    /// the outlet retries.
    /// </remarks>
    public Action<IClient, string>? RefreshOAuthToken { get; init; }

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
        var clients = new KafkaClients(_config, Log, RefreshOAuthToken);
        var (pace, check) = _partitions.GetOrAdd(producer.Name, _ => (new Pace(Timeout), new TopicCheck(_topic, PropagationTime)));
        IProducer<string, byte[]>? client = null;
        try
        {
            using var log = new TopicLog(clients, place, Timeout);
            check.Require(producer, log.CountPartitions);
            client = clients.NewProducer(producer.Name);
            client.InitTransactions(Timeout);
            return new KafkaPublisher(client, place, log.Last(pace), ReadLast, pace);
        }
        catch (Exception error)
        {
            client?.Dispose();
            throw error is KafkaException kafka ? KafkaErrors.Meaning(kafka, place) : error;
        }

        LastMessage? ReadLast()
        {
            using var log = new TopicLog(clients, place, Timeout);
            return log.Last(pace);
        }
    }

    private TimeSpan PropagationTime => TimeSpan.FromMilliseconds(_config.TopicMetadataPropagationMaxMs ?? 30_000);
}
