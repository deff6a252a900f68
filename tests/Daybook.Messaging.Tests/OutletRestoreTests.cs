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
        await Wait.UntilAsync(() => RestorableBook.StatusOf(last) is { State: ProjectionState.Parked or ProjectionState.Stopped }
            or { State: ProjectionState.Running, Lag: 0 }, "the outlet came to rest");

        var status = RestorableBook.StatusOf(last);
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
}
