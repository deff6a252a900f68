using Daybook.Messaging.Pulsar;
using Daybook.Messaging.Tests.Brokers;
using DotPulsar.Internal.PulsarApi;

namespace Daybook.Messaging.Tests.Pulsar;

/// <summary>Pulsar deletes consumed messages while a batch is only partly stored.</summary>
public sealed class PulsarDeletionTests : IAsyncLifetime
{
    private const string Topic = "persistent://public/default/events";

    private readonly FakePulsar _pulsar = new() { Partitions = { [Topic] = OutletBook.Partitions } };

    private PulsarBroker Broker => new(_pulsar.Url, Topic) { Timeout = Wait.Limit };

    private IEnumerable<int> Numbers => _pulsar.Read($"{Topic}-partition-0").Select(each => new Received(each.Headers, each.Body).Number);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _pulsar.DisposeAsync();

    [Fact]
    public async Task An_outage_does_not_repeat_deleted_messages()
    {
        var attempts = 0;
        _pulsar.RefuseMessage = headers =>
        {
            if (headers[MessageHeaders.Version] == "3" && ++attempts == 2)
                _pulsar.DeleteConsumed();
            return attempts is 1 or 2 ? ServerError.PersistenceError : null;
        };
        await using var book = await OpenAsync();

        await book.PublishedAsync(await book.NoteAsync("note/a", 1, 2, 3, 4));

        Assert.Equal([1, 2, 3, 4], Numbers);
    }

    /// <param name="restarts">The next owner cannot know that the first two are stored, so it parks at them.</param>
    [Theory, InlineData(false), InlineData(true)]
    public async Task A_retry_does_not_repeat_deleted_messages(bool restarts)
    {
        _pulsar.TopicMaxMessageBytes = 10_000;
        await using var book = await OpenAsync();
        var position = await book.NoteAsync("note/a", 1, 2, 30, 4);
        await book.ParkedAsync(position);
        _pulsar.DeleteConsumed();
        _pulsar.TopicMaxMessageBytes = 100_000;

        if (restarts)
        {
            await book.RestartAsync();
            await SkipAsync(book, position, "no messages left", 1, 2);
        }
        else
            book.Projections.Retry(OutletBook.Reaction, position.Partition);
        await book.PublishedAsync(position);

        Assert.Equal([1, 2, 30, 4], Numbers);
    }

    [Fact]
    public async Task A_message_that_the_client_resends_after_its_deletion_is_not_stored_again()
    {
        var sends = 0;
        _pulsar.RefuseMessage = _ =>
        {
            if (++sends == 1)
            {
                _pulsar.Down();
                _pulsar.Up();
            }
            _pulsar.DeleteConsumed();
            return null;
        };
        await using var book = await OpenAsync();

        await book.ParkedAsync(await book.NoteAsync("note/a", 1));

        Assert.Equal([1], Numbers);
    }

    [Fact]
    public async Task A_gap_in_a_deleted_ledger_parks_the_outlet_after_a_restart()
    {
        await using var book = await OpenAsync();
        var position = await ParkAtGapAsync(book);
        _pulsar.DeleteConsumed(count: 3);

        await book.RestartAsync();
        await SkipAsync(book, position, "may have refused", 1, 2, 3, 4);
        await book.PublishedAsync(await book.NoteAsync("note/a", 7));

        Assert.Equal([1, 2, 4, 5, 6, 7], Numbers);
    }

    [Fact]
    public async Task A_deleted_ledger_before_the_checkpoint_is_no_gap()
    {
        _pulsar.EntriesPerLedger = 3;
        await using var book = await OpenAsync();
        await book.PublishedAsync(await book.NoteAsync("note/a", 1, 2, 3, 4, 5, 6));
        _pulsar.DeleteConsumed(count: 3);

        await book.RestartAsync();
        await book.PublishedAsync(await book.NoteAsync("note/a", 7));

        Assert.Equal([1, 2, 3, 4, 5, 6, 7], Numbers);
    }

    private static async Task SkipAsync(OutletBook book, Position position, string reason, params int[] versions)
    {
        foreach (var version in versions)
        {
            await Wait.UntilAsync(() => book.StatusOf(position).ParkedAt?.Version.Value == version, $"the outlet parked at {version}");
            Assert.Contains(reason, book.StatusOf(position).Error, StringComparison.Ordinal);
            book.Projections.Skip(OutletBook.Reaction, position);
        }
    }

    private async Task<Position> ParkAtGapAsync(OutletBook book)
    {
        _pulsar.EntriesPerLedger = 3;
        _pulsar.RefuseMessage = headers => headers[MessageHeaders.Version] == "3" ? ServerError.ChecksumError : null;
        _pulsar.DelaysErrorsUntil = 7; // the first message is sent twice
        var position = await book.NoteAsync("note/a", 1, 2, 3, 4, 5, 6);
        Assert.Equal(3, (await book.ParkedAsync(position)).ParkedAt!.Version.Value);
        return position;
    }

    /// <summary>The message of the number 30 is large.</summary>
    private async Task<OutletBook> OpenAsync()
    {
        var book = new OutletBook(Broker, e => Outgoing.Padded(e, e.Body is Noted { Number: 30 } ? 20_000 : 0), partitions: 1);
        await book.OpenAsync();
        return book;
    }
}
