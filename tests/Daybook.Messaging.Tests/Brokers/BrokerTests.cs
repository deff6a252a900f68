using System.Globalization;
using Daybook.Projections;
using Daybook.Servers.Debian;

namespace Daybook.Messaging.Tests.Brokers;

/// <summary>What holds for every broker, on a real one.</summary>
public abstract class BrokerTests
{
    /// <summary>The adapter for a place that no other test uses.</summary>
    protected abstract Task<IBroker> BrokerAsync(string place);

    /// <summary>All that a consumer finds at a place, in its order.</summary>
    protected abstract Task<IReadOnlyList<Received>> ReadAsync(string place, int partition);

    /// <summary>Takes the broker away, and brings it back with all it had.</summary>
    protected abstract Task WithoutBrokerAsync(Func<Task> meanwhile);

    /// <summary>Has a broker that only pretends refuse the next message of an owner that was overtaken; a real one does so by
    /// itself.</summary>
    protected virtual void Overtake()
    {
    }

    /// <summary>A body that the broker does not take.</summary>
    protected abstract byte[] TooLarge { get; }

    /// <summary>Short only where a test takes the broker away: its outlet has to notice that, and retries after any timeout.</summary>
    protected static TimeSpan TimeoutAt(string place) => place is "down" or "killed" ? TimeSpan.FromSeconds(2) : Wait.Limit;

    [SkippableFact(typeof(MissingToolException))]
    public async Task Events_arrive_in_the_order_of_their_partition_and_tell_where_they_come_from()
    {
        await using var book = new OutletBook(await BrokerAsync("order"));
        await book.OpenAsync();
        await book.PublishedAsync(await book.NoteManyAsync(1, 200));
        var last = await book.NoteAsync("note/ü", 1000);
        await book.PublishedAsync(last);

        await book.ExpectAllOnceAsync(partition => ReadAsync("order", partition));
        var headers = (await ReadAsync("order", last.Partition.Value))[^1].Headers;
        Assert.Equal("note/ü", headers[MessageHeaders.Stream]);
        Assert.Equal("1", headers[MessageHeaders.Version]);
        Assert.Equal("noted.v1", headers[MessageHeaders.Type]);
        Assert.Equal(last.Offset.ToString(), headers[MessageHeaders.Offset]);
        Assert.Equal("1", headers[MessageHeaders.Epoch]);
        Assert.Equal(headers[MessageHeaders.Command], headers[MessageHeaders.Transaction]);
        Assert.Equal("1", headers[MessageHeaders.TransactionEvents]);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task An_outlet_that_lost_its_progress_publishes_nothing_twice()
    {
        await using var book = new OutletBook(await BrokerAsync("again"));
        await book.OpenAsync();
        await book.PublishedAsync(await book.NoteManyAsync(1, 50));
        await book.OpenAsync();
        await book.PublishedAsync(await book.NoteManyAsync(51, 50));

        await book.ExpectAllOnceAsync(partition => ReadAsync("again", partition));
        var epochs = (await ReadAsync("again", 0)).Select(m => int.Parse(m.Headers[MessageHeaders.Epoch], CultureInfo.InvariantCulture))
            .ToList();
        Assert.Equal(epochs.Order(), epochs);
        Assert.Equal(2, epochs.Distinct().Count());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task F2_an_overtaken_owner_cannot_publish()
    {
        var broker = await BrokerAsync("fenced");
        var book = Guid.NewGuid();
        await using var old = await broker.ClaimAsync(Outgoing.Producer(book, epoch: 1));
        await old.PublishAsync([Outgoing.Message(book, epoch: 1, offset: 0)]);
        await using var successor = await broker.ClaimAsync(Outgoing.Producer(book, epoch: 2));
        Assert.Equal(0, successor.Last!.Offset.Value);
        await successor.PublishAsync([Outgoing.Message(book, epoch: 2, offset: 1)]);

        Overtake();
        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await old.PublishAsync([Outgoing.Message(book, epoch: 1, offset: 1)]));

        Assert.Equal(ErrorCode.Unavailable, refused.Code);
        Assert.Equal([0, 1], (await ReadAsync("fenced", 0)).Select(m => m.Number));
        await successor.PublishAsync([Outgoing.Message(book, epoch: 2, offset: 2)]);
        Assert.Equal([0, 1, 2], (await ReadAsync("fenced", 0)).Select(m => m.Number));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_publisher_reads_the_end_of_its_log_and_keeps_its_claim()
    {
        var book = Guid.NewGuid();
        await using var claimed = await (await BrokerAsync("end")).ClaimAsync(Outgoing.Producer(book, epoch: 1));
        var publisher = Assert.IsAssignableFrom<IReadablePublisher>(claimed);
        Assert.Null(await publisher.ReadLastAsync());

        foreach (var offset in new[] { 1, 3 })
        {
            var message = Outgoing.Message(book, epoch: 1, offset);
            await publisher.PublishAsync([Outgoing.Message(book, epoch: 1, offset - 1), message]);
            var last = await publisher.ReadLastAsync();
            Assert.Equal((new JournalOffset(offset), message.Id), (last!.Offset, last.Id));
        }

        Assert.Equal([0, 1, 2, 3], (await ReadAsync("end", 0)).Select(m => m.Number));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Events_of_a_time_without_broker_arrive_once_it_is_back()
    {
        await using var book = new OutletBook(await BrokerAsync("down"));
        await book.OpenAsync();
        await book.PublishedAsync(await book.NoteManyAsync(1, 50));
        IReadOnlyList<Position> meanwhile = [];
        await WithoutBrokerAsync(async () =>
        {
            meanwhile = await book.NoteManyAsync(51, 50);
            await Wait.UntilAsync(() => book.StatusOf(meanwhile[0]).State == ProjectionState.Retrying,
                "the outlet noticed that the broker is down");
        });
        await book.PublishedAsync([.. meanwhile, .. await book.NoteManyAsync(101, 50)]);

        await book.ExpectAllOnceAsync(partition => ReadAsync("down", partition));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task J8_an_event_too_large_for_the_broker_parks_the_outlet_until_it_is_skipped()
    {
        await using var book = new OutletBook(
            await BrokerAsync("large"), e => Message.Of(e) with { Body = e.Body is Noted { Number: 13 } ? TooLarge : e.Recorded.Data });
        await book.OpenAsync();
        var first = await book.NoteAsync("note/a", 1);
        var large = await book.NoteAsync("note/a", 12, 13, 14);
        var last = await book.NoteAsync("note/a", 15);
        await Wait.UntilAsync(() => book.StatusOf(large).State == ProjectionState.Parked, "the outlet parked");

        Assert.Equal(13, ((byte)book.StatusOf(large).ParkedAt!.Data.Span[^2] - '0') + 10);
        Assert.Equal(large, book.StatusOf(large).ParkedAt!.Position);
        book.Projections.Skip(OutletBook.Reaction, large);
        await book.PublishedAsync(first, last);

        Assert.Equal([1, 12, 14, 15], (await ReadAsync("large", large.Partition.Value)).Select(m => m.Number));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task A_book_that_was_restored_in_place_parks_the_outlet_with_the_reason()
    {
        await using var folder = new RestorableBook(await BrokerAsync("restored"));
        await folder.RunAsync(1);
        folder.TakeSnapshot();
        await folder.RunAsync(2, 3, 4, 5);
        folder.Restore();

        await using var book = await folder.OpenAsync();
        var position = await RestorableBook.NoteAsync(book, 6);

        var error = await Assert.ThrowsAsync<DaybookException>(
            async () => await book.Projections.WaitForAsync(OutletBook.Reaction, position));
        Assert.Contains("the journal was restored from a backup", error.Message, StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_place_that_another_book_has_published_to_parks_the_outlet_with_the_reason()
    {
        var broker = await BrokerAsync("taken");
        await using (var first = new OutletBook(broker))
        {
            await first.OpenAsync();
            await first.PublishedAsync(await first.NoteManyAsync(1, 20));
        }
        await using var second = new OutletBook(broker);
        await second.OpenAsync();
        var position = await second.NoteAsync("note/a", 1);
        await Wait.UntilAsync(() => second.StatusOf(position).State == ProjectionState.Parked, "the second outlet parked");

        Assert.Contains("Give it a dedicated topic or subject", second.StatusOf(position).Error, StringComparison.Ordinal);
    }
}
