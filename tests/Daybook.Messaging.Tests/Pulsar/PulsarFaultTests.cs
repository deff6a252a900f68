using Daybook.Messaging.Pulsar;
using Daybook.Messaging.Tests.Brokers;
using DotPulsar.Internal.PulsarApi;

namespace Daybook.Messaging.Tests.Pulsar;

/// <summary>Refusals and restores. These tests also pin what the outlet assumes about DotPulsar.</summary>
public sealed class PulsarFaultTests : IAsyncLifetime
{
    private const string Topic = "persistent://public/default/events";

    private readonly FakePulsar _pulsar = new() { Partitions = { [Topic] = OutletBook.Partitions } };
    private readonly Guid _book = Guid.NewGuid();

    private PulsarBroker Broker => new(_pulsar.Url, Topic) { Timeout = Wait.Limit };

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _pulsar.DisposeAsync();

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_event_above_a_limit_of_the_service_parks_the_outlet_until_that_is_raised(bool isOfTopic)
    {
        SetLimit(10_000);
        await using var book = new OutletBook(Broker, e => Outgoing.Padded(e, e.Body is Noted { Number: 3 } ? 20_000 : 0));
        await book.OpenAsync();
        var position = await book.NoteAsync("note/a", 1, 2, 3, 4);

        Assert.Equal(3, (await book.ParkedAsync(position)).ParkedAt!.Version.Value);
        Assert.Equal([1, 2], Numbers(position.Partition.Value));
        SetLimit(100_000);
        book.Projections.Retry(OutletBook.Reaction, position.Partition);
        await book.PublishedAsync(position);
        Assert.Equal([1, 2, 3, 4], Numbers(position.Partition.Value));

        void SetLimit(int bytes)
        {
            if (isOfTopic)
                _pulsar.TopicMaxMessageBytes = bytes;
            else
                _pulsar.MaxMessageBytes = bytes;
        }
    }

    /// <summary>The client gives up after the first error. After the second it resends, and the service drops that as a duplicate.
    /// </summary>
    [Theory, InlineData(ServerError.ChecksumError, 100), InlineData(ServerError.ServiceNotReady, 2)]
    public async Task An_event_that_was_refused_before_stored_ones_parks_the_outlet_even_after_a_restart(ServerError error, int perLedger)
    {
        _pulsar.EntriesPerLedger = perLedger;
        var refused = new HashSet<string> { "3", "4" };
        _pulsar.RefuseMessage = headers => refused.Remove(headers[MessageHeaders.Version]) ? error : null;
        _pulsar.DelaysErrorsUntil = 7; // the first message is sent twice
        await using var book = new OutletBook(Broker);
        await book.OpenAsync();
        var position = await book.NoteAsync("note/a", 1, 2, 3, 4, 5, 6);
        await book.ParkedAsync(position);
        await book.OpenAsync();

        foreach (var missing in new[] { 3, 4 })
        {
            await Wait.UntilAsync(() => book.StatusOf(position).ParkedAt?.Version.Value == missing, $"the outlet parked at {missing}");
            book.Projections.Skip(OutletBook.Reaction, position);
        }
        await book.PublishedAsync(await book.NoteAsync("note/a", 7));

        Assert.Equal([1, 2, 5, 6, 7], Numbers(position.Partition.Value));
    }

    [Fact]
    public async Task A_new_ledger_within_a_window_is_no_gap()
    {
        _pulsar.EntriesPerLedger = 3;
        await using (var first = await Broker.ClaimAsync(Outgoing.Producer(_book, epoch: 1)))
            await first.PublishAsync([.. Enumerable.Range(1, 8).Select(offset => Outgoing.Message(_book, epoch: 1, offset))]);

        await using var next = await Broker.ClaimAsync(Outgoing.Producer(_book, epoch: 2));

        Assert.Equal(8, next.Last!.Offset.Value);
        Assert.Empty(((IPipeliningPublisher)next).Gaps);
    }

    [Fact]
    public async Task New_events_of_a_restored_book_arrive_although_Pulsar_remembers_higher_sequence_ids()
    {
        await using var book = new RestorableBook(Broker);
        await book.RunAsync(1);
        book.TakeSnapshot();
        await book.RunAsync(2, 3, 4, 5);
        _pulsar.DeleteConsumed();
        book.Restore();

        await book.RunAsync(6);
        await book.RunAsync(7);

        Assert.Equal([1, 2, 3, 4, 5, 6, 7], Numbers());
    }

    [Theory]
    [InlineData(ServerError.NotAllowedError, ErrorCode.TooLarge)]
    [InlineData(ServerError.TopicTerminatedError, ErrorCode.InvalidArgument)]
    [InlineData(ServerError.PersistenceError, ErrorCode.Unavailable)]
    [InlineData(ServerError.ChecksumError, ErrorCode.Unavailable)]
    [InlineData(ServerError.MetadataError, ErrorCode.Unavailable)]
    [InlineData(ServerError.UnknownError, ErrorCode.Unavailable)]
    public Task An_error_of_a_send_is_judged_by_its_code(ServerError error, ErrorCode expected)
    {
        _pulsar.RefuseMessage = _ => error;
        return ExpectAsync(error, expected);
    }

    [Theory]
    [InlineData(ServerError.TopicNotFound, ErrorCode.InvalidArgument)]
    [InlineData(ServerError.InvalidTopicName, ErrorCode.InvalidArgument)]
    [InlineData(ServerError.TopicTerminatedError, ErrorCode.InvalidArgument)]
    [InlineData(ServerError.IncompatibleSchema, ErrorCode.InvalidArgument)]
    [InlineData(ServerError.NotAllowedError, ErrorCode.InvalidArgument)]
    [InlineData(ServerError.UnsupportedVersionError, ErrorCode.InvalidArgument)]
    [InlineData(ServerError.AuthenticationError, ErrorCode.Unavailable)]
    [InlineData(ServerError.AuthorizationError, ErrorCode.Unavailable)]
    [InlineData(ServerError.ProducerBlockedQuotaExceededError, ErrorCode.Unavailable)]
    [InlineData(ServerError.ProducerBlockedQuotaExceededException, ErrorCode.Unavailable)]
    [InlineData(ServerError.ProducerFenced, ErrorCode.Unavailable)]
    public Task An_error_of_a_claim_is_judged_by_its_code(ServerError error, ErrorCode expected)
    {
        _pulsar.RefuseProducer = () => error;
        return ExpectAsync(error, expected);
    }

    private async Task ExpectAsync(ServerError error, ErrorCode expected)
    {
        var thrown = await Assert.ThrowsAnyAsync<DaybookException>(async () =>
        {
            await using var publisher = await Broker.ClaimAsync(Outgoing.Producer(_book, epoch: 1));
            await publisher.PublishAsync([Outgoing.Message(_book, epoch: 1, offset: 0)]);
        });
        Assert.Equal(expected, thrown.Code);
        Assert.Contains($"{error}", thrown.Message, StringComparison.Ordinal);
    }

    private IEnumerable<int> Numbers(int partition = 0) =>
        _pulsar.Read($"{Topic}-partition-{partition}").Select(each => new Received(each.Headers, each.Body).Number);
}
