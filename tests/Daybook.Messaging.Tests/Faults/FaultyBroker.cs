using Confluent.Kafka;
using Daybook.Messaging.Kafka;
using Daybook.Messaging.Nats;
using Daybook.Messaging.Pulsar;
using Daybook.Messaging.Tests.Brokers;
using Daybook.Messaging.Tests.Kafka;
using Daybook.Messaging.Tests.Pulsar;
using Daybook.Servers.Nats;
using DotPulsar.Internal.PulsarApi;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using KafkaCode = Confluent.Kafka.ErrorCode;

namespace Daybook.Messaging.Tests.Faults;

/// <summary>A server behind <see cref="Chaos"/> that refuses requests at random, and always messages above a limit.</summary>
/// <param name="Adapter">Connects through the faults.</param>
/// <param name="ReadAsync">Reads a partition, without faults.</param>
/// <param name="StopAsync">Stops the server.</param>
internal sealed record FaultyBroker(IBroker Adapter, Func<int, Task<IReadOnlyList<Received>>> ReadAsync, Func<ValueTask> StopAsync)
    : IAsyncDisposable
{
    internal const int MaxMessageBytes = 8_000;

    /// <summary>Called while a test waits for the outlet.</summary>
    internal Func<Task> TickAsync { get; private init; } = () => Task.CompletedTask;

    internal static async Task<FaultyBroker> StartAsync(string kind, int seed) =>
        kind == "kafka" ? StartKafka(seed) : kind == "pulsar" ? StartPulsar(seed) : await StartNatsAsync(seed);

    public ValueTask DisposeAsync() => StopAsync();

    private static FaultyBroker StartKafka(int seed)
    {
        var kafka = new FakeKafka { MaxMessageBytes = MaxMessageBytes };
        var chaos = new Chaos(seed, kafka.Port);
        kafka.Port = chaos.Port;
        kafka.Refuse = request => request switch
        {
            KafkaRequest.Metadata => chaos.OnceIn(15, KafkaCode.UnknownTopicOrPart, KafkaCode.LeaderNotAvailable),
            KafkaRequest.Produce => chaos.OnceIn(6, KafkaCode.NotEnoughReplicas, KafkaCode.NotLeaderForPartition, KafkaCode.InvalidMsg,
                KafkaCode.KafkaStorageError, KafkaCode.UnknownTopicOrPart, KafkaCode.Unknown, KafkaCode.TopicAuthorizationFailed),
            _ => chaos.OnceIn(15, KafkaCode.GroupCoordinatorNotAvailable, KafkaCode.ConcurrentTransactions, KafkaCode.Unknown),
        } ?? KafkaCode.NoError;
        var config = new ProducerConfig { BootstrapServers = kafka.Servers, BatchNumMessages = 5, ReconnectBackoffMaxMs = 100 };
        return new(new KafkaBroker(config, FakeKafka.Topic) { Timeout = RandomFaultTests.Timeout },
            partition => Task.FromResult(kafka.Read(partition)), () =>
            {
                kafka.Dispose();
                return chaos.DisposeAsync();
            });
    }

    private static FaultyBroker StartPulsar(int seed)
    {
        const string Topic = "persistent://public/default/events";
        var pulsar = new FakePulsar { TopicMaxMessageBytes = MaxMessageBytes, EntriesPerLedger = 7 };
        var chaos = new Chaos(seed, pulsar.Port);
        pulsar.Port = chaos.Port;
        pulsar.Partitions[Topic] = OutletBook.Partitions;
        pulsar.RefuseProducer = () => chaos.OnceIn(10, ServerError.ServiceNotReady, ServerError.ProducerBlockedQuotaExceededError);
        pulsar.RefuseMessage = _ => chaos.OnceIn(20, ServerError.ChecksumError, ServerError.PersistenceError, ServerError.ServiceNotReady);
        return new(new PulsarBroker(pulsar.Url, Topic) { Timeout = RandomFaultTests.Timeout },
            partition => Task.FromResult<IReadOnlyList<Received>>(
                [.. pulsar.Read($"{Topic}-partition-{partition}").Select(each => new Received(each.Headers, each.Body))]),
            async () =>
            {
                await pulsar.DisposeAsync();
                await chaos.DisposeAsync();
            });
    }

    /// <summary>The server is real. It refuses messages while the stream is briefly full.</summary>
    private static async Task<FaultyBroker> StartNatsAsync(int seed)
    {
        var server = await NatsServer.StartAsync();
        var chaos = new Chaos(seed, server.Port);
        var connection = new NatsConnection(new NatsOpts { Url = server.Url, RequestTimeout = Wait.Limit });
        var context = new NatsJSContext(connection);
        var config = new StreamConfig("test_events", ["test.events.*"])
        {
            MaxMsgs = 1, MaxMsgSize = MaxMessageBytes, Discard = StreamConfigDiscard.New,
        };
        await context.CreateStreamAsync(config);
        var options = new NatsOpts
        {
            Url = $"nats://127.0.0.1:{chaos.Port}", RequestTimeout = RandomFaultTests.Timeout, ConnectTimeout = RandomFaultTests.Timeout,
        };
        var limit = config.MaxMsgs;
        return new(new NatsBroker(options, "test.events"), partition => Nats.NatsTests.ReadAsync(server, "events", partition), async () =>
        {
            await connection.DisposeAsync();
            await chaos.DisposeAsync();
            await server.DisposeAsync();
        })
        {
            // The limit only rises, since a lower one would delete messages.
            TickAsync = async () => await context.UpdateStreamAsync(config with { MaxMsgs = limit += chaos.Next(4) }),
        };
    }
}
