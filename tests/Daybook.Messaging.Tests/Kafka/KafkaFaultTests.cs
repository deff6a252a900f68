using Confluent.Kafka;
using Daybook.Messaging.Kafka;
using Daybook.Messaging.Tests.Brokers;
using Daybook.Projections;
using KafkaCode = Confluent.Kafka.ErrorCode;

namespace Daybook.Messaging.Tests.Kafka;

/// <summary>Refusals, slow links and logins. These tests also pin what the outlet assumes about Confluent.Kafka.</summary>
public sealed class KafkaFaultTests
{
    private readonly Guid _book = Guid.NewGuid();

    [Fact]
    public async Task A_topic_that_is_briefly_unknown_does_not_park_the_outlet()
    {
        using var kafka = new FakeKafka { Refuse = Only(KafkaRequest.Metadata, KafkaCode.UnknownTopicOrPart) };
        await using var book = new OutletBook(Broker(kafka, new() { TopicMetadataPropagationMaxMs = 600_000 }));
        await book.OpenAsync();
        var position = await book.NoteAsync("note/a", 1);
        await Wait.UntilAsync(() => book.StatusOf(position).Error is not null, "the outlet failed");

        Assert.Equal(ProjectionState.Retrying, book.StatusOf(position).State);
        kafka.Refuse = _ => KafkaCode.NoError;
        await book.PublishedAsync(position);
        Assert.Equal([1], Numbers(kafka, position.Partition.Value));
    }

    [Fact]
    public async Task A_topic_that_stays_unknown_parks_the_outlet()
    {
        using var kafka = new FakeKafka { Refuse = Only(KafkaRequest.Metadata, KafkaCode.UnknownTopicOrPart) };
        await using var book = new OutletBook(Broker(kafka, new() { TopicMetadataPropagationMaxMs = 200 }));
        await book.OpenAsync();

        Assert.Contains("There is no topic 'events'", (await book.ParkedAsync(await book.NoteAsync("note/a", 1))).Error);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task The_outlet_parks_at_the_one_event_that_the_topic_refuses(bool lacksKey)
    {
        using var kafka = new FakeKafka { IsCompacted = true, MaxMessageBytes = 5_000 };
        await using var book = new OutletBook(Broker(kafka), e => e.Body is not Noted { Number: 3 } ? Message.Of(e)
            : lacksKey ? Message.Of(e) with { Key = null! } : Message.Of(e) with { Body = new byte[5_000] });
        await book.OpenAsync();
        var position = await book.NoteAsync("note/a", 1, 2, 3, 4);

        Assert.Equal(3, (await book.ParkedAsync(position)).ParkedAt!.Version.Value);
        Assert.Equal([1, 2], Numbers(kafka, position.Partition.Value));
        book.Projections.Skip(OutletBook.Reaction, position);
        await book.PublishedAsync(position);
        Assert.Equal([1, 2, 4], Numbers(kafka, position.Partition.Value));
    }

    [Fact]
    public async Task Messages_that_only_together_exceed_the_topics_limit_are_published()
    {
        using var kafka = new FakeKafka { MaxMessageBytes = 5_000 };

        await PublishAsync(Broker(kafka), count: 20);

        Assert.Equal(Enumerable.Range(0, 20), Numbers(kafka));
    }

    [Fact, Soak]
    public async Task A_transaction_may_take_longer_than_the_timeout_while_messages_are_delivered()
    {
        using var kafka = new FakeKafka { BytesPerSecond = 20_000 };

        await PublishAsync(Broker(kafka, new() { BatchNumMessages = 5 }, TimeSpan.FromSeconds(3)), count: 200);

        Assert.Equal(Enumerable.Range(0, 200), Numbers(kafka));
        Assert.Equal(0, kafka.Aborts);
    }

    [Theory, Soak, InlineData(100, 0), InlineData(1, 50_000)]
    public async Task A_request_that_takes_longer_than_the_timeout_is_not_repeated_unchanged(int events, int padding)
    {
        using var kafka = new FakeKafka { BytesPerSecond = 20_000 };
        await using var book = new OutletBook(Broker(kafka, timeout: TimeSpan.FromSeconds(1)), e => Outgoing.Padded(e, padding));
        await book.OpenAsync();

        await book.PublishedAsync(await book.NoteAsync("note/a", [.. Enumerable.Range(0, events)]));

        await book.ExpectAllOnceAsync(partition => Task.FromResult(kafka.Read(partition)));
    }

    [Fact]
    public async Task A_producer_that_a_later_one_has_fenced_publishes_nothing()
    {
        using var kafka = new FakeKafka();
        await using var old = await Broker(kafka).ClaimAsync(Outgoing.Producer(_book, epoch: 1));
        await PublishAsync(Broker(kafka), count: 1);

        var error = await Assert.ThrowsAsync<DaybookException>(() => old.PublishAsync([Outgoing.Message(_book, 1, offset: 7)]).AsTask());

        Assert.Contains("Another owner has claimed", error.Message, StringComparison.Ordinal);
        Assert.Equal([0], Numbers(kafka));
    }

    [Fact]
    public async Task Settings_of_one_kind_of_client_do_not_reach_the_other()
    {
        using var kafka = new FakeKafka { IsCompacted = true };
        var config = new ProducerConfig { DeliveryReportFields = "key", EnableDeliveryReports = false, EnableBackgroundPoll = false };
        config.Set("dotnet.consumer.consume.result.fields", "none");

        Assert.Equal(1, (await PublishAsync(Broker(kafka, config), count: 2))!.Offset.Value);
    }

    [Fact]
    public async Task The_producer_and_the_consumer_log_in_with_the_token_of_the_callback()
    {
        using var kafka = new FakeKafka { Token = "open" };

        var last = await PublishAsync(OAuthBroker(kafka, Wait.Limit, () => "open"), count: 2);

        Assert.Equal(1, last!.Offset.Value);
    }

    [Theory, Soak, InlineData("wrong", "The token is invalid"), InlineData(null, "The identity provider is down")]
    public async Task A_token_that_is_refused_or_missing_is_named_as_the_cause(string? token, string expected)
    {
        using var kafka = new FakeKafka { Token = "open" };
        var broker = OAuthBroker(kafka, TimeSpan.FromSeconds(3), () => token ?? throw new IOException("The identity provider is down"));

        var error = await Assert.ThrowsAsync<DaybookException>(() => PublishAsync(broker, count: 1));

        Assert.Equal(ErrorCode.Unavailable, error.Code);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    /// <summary>Mostly from the list in ProduceResponse.java, without the codes that the client retries by itself.</summary>
    [Theory]
    [InlineData(KafkaCode.RecordListTooLarge, ErrorCode.TooLarge)]
    [InlineData(KafkaCode.InvalidTimestamp, ErrorCode.TooLarge)]
    [InlineData(KafkaCode.TopicException, ErrorCode.InvalidArgument)]
    [InlineData(KafkaCode.InvalidRequiredAcks, ErrorCode.InvalidArgument)]
    [InlineData(KafkaCode.UnsupportedForMessageFormat, ErrorCode.InvalidArgument)]
    [InlineData(KafkaCode.UnsupportedCompressionType, ErrorCode.InvalidArgument)]
    [InlineData(KafkaCode.TopicAuthorizationFailed, ErrorCode.Unavailable)]
    [InlineData(KafkaCode.InvalidTxnState, ErrorCode.Unavailable)]
    [InlineData(KafkaCode.InvalidProducerIdMapping, ErrorCode.Unavailable)]
    [InlineData(KafkaCode.Unknown, ErrorCode.Unavailable)]
    public async Task An_error_of_a_produce_request_is_judged_by_its_code(KafkaCode code, ErrorCode expected)
    {
        using var kafka = new FakeKafka { Refuse = Only(KafkaRequest.Produce, code) };

        var error = await Assert.ThrowsAnyAsync<DaybookException>(() => PublishAsync(Broker(kafka), count: 1));

        Assert.Equal(expected, error.Code);
    }

    [Theory]
    [InlineData(KafkaRequest.Metadata, KafkaCode.TopicException, ErrorCode.InvalidArgument)]
    [InlineData(KafkaRequest.Metadata, KafkaCode.LeaderNotAvailable, ErrorCode.Unavailable)]
    [InlineData(KafkaRequest.InitProducerId, KafkaCode.InvalidTransactionTimeout, ErrorCode.InvalidArgument)]
    public async Task An_error_of_a_claim_is_judged_by_its_code(KafkaRequest request, KafkaCode code, ErrorCode expected)
    {
        using var kafka = new FakeKafka { Refuse = Only(request, code) };

        Assert.Equal(expected, (await Assert.ThrowsAsync<DaybookException>(() => PublishAsync(Broker(kafka), count: 1))).Code);
    }

    private static Func<KafkaRequest, KafkaCode> Only(KafkaRequest refused, KafkaCode code) =>
        request => request == refused ? code : KafkaCode.NoError;

    private static IEnumerable<int> Numbers(FakeKafka kafka, int partition = 0) => kafka.Read(partition).Select(each => each.Number);

    private static KafkaBroker Broker(FakeKafka kafka, ProducerConfig? config = null, TimeSpan? timeout = null) =>
        new(new ProducerConfig(config ?? []) { BootstrapServers = kafka.Servers }, FakeKafka.Topic) { Timeout = timeout ?? Wait.Limit };

    private static KafkaBroker OAuthBroker(FakeKafka kafka, TimeSpan timeout, Func<string> token)
    {
        var config = new ClientConfig
        {
            BootstrapServers = kafka.Servers, SecurityProtocol = SecurityProtocol.SaslPlaintext, SaslMechanism = SaslMechanism.OAuthBearer,
        };
        var expiry = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds();
        return new(config, FakeKafka.Topic)
        {
            Timeout = timeout, RefreshOAuthToken = (client, _) => client.OAuthBearerSetToken(token(), expiry, "shop"),
        };
    }

    /// <returns>The last message, read back from the topic.</returns>
    private async Task<LastMessage?> PublishAsync(KafkaBroker broker, int count)
    {
        await using var publisher = (IReadablePublisher)await broker.ClaimAsync(Outgoing.Producer(_book, epoch: 2));
        await publisher.PublishAsync([.. Enumerable.Range(0, count).Select(offset => Outgoing.Message(_book, epoch: 2, offset))]);
        return await publisher.ReadLastAsync();
    }
}
