using System.Text;
using Confluent.Kafka;
using Daybook.Messaging.Kafka;
using Daybook.Messaging.Tests.Brokers;

namespace Daybook.Messaging.Tests.Kafka;

public sealed class KafkaTests(MockKafka kafka) : BrokerTests, IClassFixture<MockKafka>
{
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
        Assert.Contains("has 1 partitions and the book 2", refused.Message, StringComparison.Ordinal);
    }

    private KafkaBroker Broker(string topic) => new KafkaBroker(
        new ProducerConfig { BootstrapServers = kafka.Servers, QueueBufferingMaxMessages = 20 },
        topic) { Timeout = TimeoutAt(topic) };
}
