using System.Text;
using Confluent.Kafka;
using Daybook.Messaging.Kafka;
using Daybook.Messaging.Tests.Brokers;
using KafkaCode = Confluent.Kafka.ErrorCode;

namespace Daybook.Messaging.Tests.Kafka;

public sealed class KafkaTests(MockKafka kafka) : BrokerTests, IClassFixture<MockKafka>
{
    private const short FindCoordinator = 10;
    private const short InitProducerId = 22;
    private const short AddPartitionsToTransaction = 24;

    protected override byte[] TooLarge => new byte[2 * 1024 * 1024];

    protected override Task<IBroker> BrokerAsync(string place)
    {
        kafka.Create(place, OutletBook.Partitions);
        return Task.FromResult<IBroker>(Broker(place));
    }

    protected override Task<IReadOnlyList<Received>> ReadAsync(string place, int partition)
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = kafka.Servers, GroupId = "test", EnablePartitionEof = true, FetchWaitMaxMs = 10,
            IsolationLevel = IsolationLevel.ReadCommitted,
        };
        using var consumer = new ConsumerBuilder<string, byte[]>(config).Build();
        consumer.Assign(new TopicPartitionOffset(place, partition, Offset.Beginning));
        var received = new List<Received>();
        while (consumer.Consume() is { IsPartitionEOF: false } read)
            received.Add(new Received(read.Message.Headers.ToDictionary(h => h.Key, h => Encoding.UTF8.GetString(h.GetValueBytes())),
                read.Message.Value));
        return Task.FromResult<IReadOnlyList<Received>>(received);
    }

    protected override async Task WithoutBrokerAsync(Func<Task> meanwhile)
    {
        kafka.Down();
        await meanwhile();
        kafka.Up();
    }

    protected override void Overtake() => kafka.Refuse(AddPartitionsToTransaction, Confluent.Kafka.ErrorCode.ProducerFenced);

    [Fact]
    public async Task A_topic_with_fewer_partitions_than_the_book_is_refused()
    {
        kafka.Create("narrow", OutletBook.Partitions - 1);

        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await Broker("narrow").ClaimAsync(Outgoing.Producer(Guid.NewGuid(), epoch: 1)));

        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains("has 1 partitions but the book has 2", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_end_of_a_topic_is_read_without_a_right_on_any_group()
    {
        var book = Guid.NewGuid();
        await using (var publisher = await (await BrokerAsync("group")).ClaimAsync(Outgoing.Producer(book, epoch: 1)))
            await publisher.PublishAsync([Outgoing.Message(book, epoch: 1, offset: 7)]);
        kafka.Refuse(FindCoordinator, KafkaCode.GroupAuthorizationFailed, count: 1000);
        try
        {
            using var log = new TopicLog(new(new() { BootstrapServers = kafka.Servers }, _ => { }, null), new("group", 0), Wait.Limit);
            Assert.Equal(OutletBook.Partitions, log.CountPartitions());
            Assert.Equal(7, log.Last(new Pace(Wait.Limit))!.Offset.Value);
        }
        finally
        {
            kafka.StopRefusing(FindCoordinator);
        }
    }

    [Theory]
    [InlineData(KafkaCode.TransactionalIdAuthorizationFailed, "Write the transactional ids that begin with 'daybook-'")]
    [InlineData(KafkaCode.ClusterAuthorizationFailed, "IdempotentWrite")]
    [InlineData(KafkaCode.ProducerFenced, "Another owner has claimed")]
    public async Task A_fatal_error_names_its_cause(KafkaCode code, string expected)
    {
        var broker = await BrokerAsync($"{code}");
        kafka.Refuse(InitProducerId, code);
        Assert.Contains(expected, await ClaimErrorAsync(broker), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_denied_topic_is_not_reported_as_missing()
    {
        var broker = await BrokerAsync("denied");
        kafka.Refuse("denied", KafkaCode.TopicAuthorizationFailed);
        Assert.Contains("Write and Read the topic", await ClaimErrorAsync(broker), StringComparison.Ordinal);
    }

    [Fact, Soak]
    public async Task A_failed_login_is_not_reported_as_a_timeout()
    {
        var config = new ClientConfig
        {
            BootstrapServers = kafka.Servers, SecurityProtocol = SecurityProtocol.SaslPlaintext, SaslMechanism = SaslMechanism.Plain,
            SaslUsername = "shop", SaslPassword = "wrong",
        };
        var broker = new KafkaBroker(config, "login") { Timeout = TimeSpan.FromSeconds(5) };
        Assert.StartsWith("The login to Kafka", await ClaimErrorAsync(broker), StringComparison.Ordinal);
    }

    private static async Task<string> ClaimErrorAsync(IBroker broker)
    {
        var error = await Assert.ThrowsAsync<DaybookException>(() => broker.ClaimAsync(Outgoing.Producer(Guid.NewGuid(), 1)).AsTask());
        Assert.Equal(ErrorCode.Unavailable, error.Code);
        return error.Message;
    }

    private KafkaBroker Broker(string topic) => new KafkaBroker(
        new ProducerConfig { BootstrapServers = kafka.Servers, QueueBufferingMaxMessages = 20 },
        topic) { Timeout = TimeoutAt(topic) };
}
