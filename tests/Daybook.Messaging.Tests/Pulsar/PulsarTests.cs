using System.Buffers;
using Daybook.Messaging.Pulsar;
using Daybook.Messaging.Tests.Brokers;
using Daybook.Projections;
using DotPulsar;
using DotPulsar.Extensions;

namespace Daybook.Messaging.Tests.Pulsar;

public sealed class PulsarTests(FakePulsar pulsar) : BrokerTests, IClassFixture<FakePulsar>
{
    protected override byte[] TooLarge => new byte[6 * 1024 * 1024];

    [Theory]
    [InlineData(0, "There is no partitioned topic")]
    [InlineData(1, "has 1 partitions but the book has 2")]
    public async Task A_topic_with_fewer_partitions_than_the_book_is_refused(int partitions, string expected)
    {
        var broker = Broker($"narrow{partitions}", partitions);

        var refused = await Assert.ThrowsAsync<DaybookException>(() => broker.ClaimAsync(Outgoing.Producer(Guid.NewGuid(), 1)).AsTask());

        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_topic_without_deduplication_parks_the_outlet_until_it_is_enabled()
    {
        await using var book = new OutletBook(await BrokerAsync("plain"));
        await book.OpenAsync();
        Position position;
        pulsar.Deduplicates = false;
        try
        {
            position = await book.NoteAsync("note/a", 1, 2, 3);
            await Wait.UntilAsync(() => book.StatusOf(position).State == ProjectionState.Parked, "the outlet parked");
        }
        finally
        {
            pulsar.Deduplicates = true;
        }

        Assert.Contains("has no deduplication", book.StatusOf(position).Error, StringComparison.Ordinal);
        book.Projections.Retry(OutletBook.Reaction, position.Partition);
        await book.PublishedAsync(position);
        Assert.Equal([1, 1, 2, 3], (await ReadAsync("plain", position.Partition.Value)).Select(m => m.Number));
    }

    protected override Task<IBroker> BrokerAsync(string place) => Task.FromResult<IBroker>(Broker(place, OutletBook.Partitions));

    protected override async Task<IReadOnlyList<Received>> ReadAsync(string place, int partition)
    {
        await using var client = PulsarClient.Builder().ServiceUrl(pulsar.Url).RetryInterval(TimeSpan.FromMilliseconds(10)).Build();
        await using var reader = client.NewReader().Topic($"persistent://public/default/{place}-partition-{partition}")
            .StartMessageId(MessageId.Earliest).Create();
        var end = (await reader.GetLastMessageIds()).Single();
        var received = new List<Received>();
        while (received.Count <= (long)end.EntryId)
        {
            var message = await reader.Receive();
            received.Add(new Received(message.Properties, message.Data.ToArray()));
        }
        return received;
    }

    protected override async Task WithoutBrokerAsync(Func<Task> meanwhile)
    {
        pulsar.Down();
        await meanwhile();
        pulsar.Up();
    }

    private PulsarBroker Broker(string place, int partitions)
    {
        var topic = $"persistent://public/default/{place}";
        pulsar.Partitions[topic] = partitions;
        return new PulsarBroker(pulsar.Url, topic) { Timeout = TimeoutAt(place) };
    }
}
