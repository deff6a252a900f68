using Daybook.Projections;

namespace Daybook.Messaging.Tests;

/// <summary>The book's disk is restored, and the broker has messages from the history that was lost.</summary>
public sealed class OutletRestoreTests
{
    private readonly LossyBroker _broker = new();

    /// <param name="lostStarts">With 1, the restored book gets the epoch of the last message again, and with 3 a lower one.</param>
    /// <param name="newEvents">Written before the broker is reachable. With 30, the journal has grown past the last message.</param>
    /// <param name="restarts">Before the broker is reachable.</param>
    [Theory]
    [InlineData(1, 1, 0), InlineData(1, 30, 0), InlineData(1, 1, 1), InlineData(1, 30, 1), InlineData(3, 1, 0), InlineData(3, 30, 0)]
    public async Task The_outlet_parks_before_any_new_event_counts_as_published(int lostStarts, int newEvents, int restarts)
    {
        await using var folder = new RestorableBook(_broker);
        await folder.RunAsync(1);
        folder.TakeSnapshot();
        for (var start = 0; start < lostStarts; start++)
            await folder.RunAsync([.. Enumerable.Range(0, 12 / lostStarts)]);
        folder.Restore();
        _broker.IsUnreachable = true;

        var book = await folder.OpenAsync();
        var first = await RestorableBook.NoteAsync(book, 100);
        for (var number = 1; number < newEvents; number++)
            await RestorableBook.NoteAsync(book, 100 + number);
        for (var restart = 0; restart < restarts; restart++)
        {
            await book.DisposeAsync();
            book = await folder.OpenAsync();
        }
        await using var last = book;
        _broker.IsUnreachable = false;

        var status = await RestorableBook.RestAsync(last);
        Assert.Equal(ProjectionState.Parked, status.State);
        Assert.Contains("the journal was restored from a backup", status.Error, StringComparison.Ordinal);
        Assert.True(status.Checkpoint <= first.Offset);
        Assert.Equal(13, _broker.Numbers.Count());
    }

    [Fact]
    public async Task The_outlet_continues_if_nothing_was_published_after_the_snapshot()
    {
        await using var folder = new RestorableBook(_broker);
        await folder.RunAsync(1, 2);
        folder.TakeSnapshot();
        await folder.RunAsync();
        folder.Restore();

        await folder.RunAsync(3);

        Assert.Equal([1, 2, 3], _broker.Numbers);
    }

    /// <param name="tenant">The living tenant of the last message, if it has one.</param>
    [Theory, InlineData(null), InlineData("south")]
    public async Task The_deletion_of_another_tenant_does_not_hide_a_restore(string? tenant)
    {
        await using var folder = new RestorableBook(_broker);
        await PublishAndDeleteTenantAsync(folder);
        folder.TakeSnapshot();
        Position last;
        await using (var lost = await folder.OpenAsync())
        {
            for (var number = 0; number < 5; number++)
                await RestorableBook.NoteAsync(lost, number);
            last = await RestorableBook.NoteAsync(tenant is null ? lost : lost.ForTenant(tenant), 5);
            await lost.Projections.WaitForAsync(OutletBook.Reaction, last);
        }
        folder.Restore();
        _broker.IsUnreachable = true;

        await using var book = await folder.OpenAsync();
        var first = await RestorableBook.NoteAsync(book, 100);
        for (var at = first; at.Offset.Plus(1) < last.Offset;)
            at = await RestorableBook.NoteAsync(book, 101);
        EventData[] refused = [new("noted.v1", "{}"u8.ToArray())];
        await book.Streams.AppendAsync(new StreamId("note/a"), ExpectedVersion.NoStream, refused, new CommandId(Guid.NewGuid()));
        Assert.Equal(last.Offset.Plus(1), (await RestorableBook.NoteAsync(book, 102)).Offset);
        _broker.IsUnreachable = false;

        var status = await RestorableBook.RestAsync(book);
        Assert.Equal(ErrorCode.Corrupted, status.Code);
        Assert.True(status.Checkpoint <= first.Offset);
    }

    [Fact]
    public async Task The_outlet_continues_after_a_message_of_a_deleted_tenant()
    {
        await using var book = new OutletBook(_broker, e => e.Body is Noted ? Message.Of(e) : null, partitions: 1);
        await book.OpenAsync();
        await book.PublishedAsync(await RestorableBook.NoteAsync(book.Book.ForTenant("north"), 1));
        await book.Book.Admin.DeleteTenantAsync("north");

        await book.OpenAsync();
        await book.PublishedAsync(await book.NoteAsync("note/a", 1, 2));

        Assert.Equal([1, 1, 2], _broker.Numbers);
    }

    [Fact]
    public async Task A_new_topic_under_the_same_name_gets_all_events_since_the_restore()
    {
        await using var folder = new RestorableBook(_broker);
        await folder.RunAsync(1);
        folder.TakeSnapshot();
        await folder.RunAsync(2, 3);
        folder.Restore();
        await using (var book = await folder.OpenAsync())
        {
            for (var number = 2; number <= 5; number++)
                await RestorableBook.NoteAsync(book, number);
            var status = await RestorableBook.RestAsync(book);
            Assert.Contains("keep the outlet's name and give it a new topic or subject", status.Error, StringComparison.Ordinal);
        }

        var next = new LossyBroker();
        folder.Broker = next;
        await folder.RunAsync(6);

        Assert.Equal([1, 2, 3], _broker.Numbers);
        Assert.Equal([2, 3, 4, 5, 6], next.Numbers);
    }

    private static async Task PublishAndDeleteTenantAsync(RestorableBook folder)
    {
        await using var book = await folder.OpenAsync();
        await RestorableBook.NoteAsync(book.ForTenant("north"), 0);
        await book.Admin.DeleteTenantAsync("north");
        await book.Projections.WaitForAsync(OutletBook.Reaction, await RestorableBook.NoteAsync(book, 1));
    }
}
