using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Tests.Reactions;

/// <summary>The book knows where each reaction is, whatever happens to the sink.</summary>
public sealed class ProgressTests
{
    [Fact]
    public void Book_without_reactions_or_timers_makes_no_request_and_stores_no_record_for_them() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync(reacts: false);
        await book.OrderAsync(0);
        await book.WaitAsync(60);
        var requests = book.Records.Requests;

        await book.OrderAsync([.. Enumerable.Range(1, 100)]);
        await book.WaitAsync(600);

        Assert.Equal(requests, book.Records.Requests);
        Assert.Empty(await book.Records.ListAsync("reactions"));
        Assert.Empty(await book.Records.ListAsync("dead-letters"));
    });

    [Fact]
    public void Pending_events_reach_the_next_owner_without_a_sink() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        book.IsServiceDown = true;
        await book.OrderAsync(1, 2, 3);
        await book.CrashAsync();
        (book.Sink, book.IsServiceDown) = (new(), false);
        await book.OpenAsync();
        Assert.Equal([1, 2, 3], book.Charged);
    });

    [Fact]
    public void Clean_stop_repeats_nothing_without_a_sink() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1, 2);
        book.Sink = new();
        await book.OpenAsync();
        await book.OrderAsync(3);
        Assert.Equal([1, 2, 3], book.Charged);
    });

    [Fact]
    public void Partition_is_released_only_after_its_progress_is_recorded() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1, 2);
        await book.Book.Node.StopAsync(default);
        Assert.Equal(2, (await ReadAsync(book)).Next.Value);
    });

    [Theory]
    [InlineData(true, new[] { 1, 2, 3 })]
    [InlineData(false, new[] { 1, 2, 3, 3 })]
    public void Crash_repeats_the_last_seconds_only_if_the_sink_is_lost(bool keepsSink, int[] expected) => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1, 2);
        await book.WaitAsync(6);
        await book.OrderAsync(3);
        await book.CrashAsync();
        book.Sink = keepsSink ? book.Sink : new();
        await book.OpenAsync();
        Assert.Equal(expected, book.Charged);
    });

    [Fact]
    public void Sink_that_is_behind_is_brought_forward() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        var older = book.Sink!;
        book.Sink = new();
        await book.OpenAsync();
        await book.OrderAsync(2);
        book.Sink = older;
        await book.OpenAsync();
        Assert.Equal([1, 2], book.Charged);
        Assert.Equal(2, (await older.Checkpoints(ProgressBook.Reaction).StartAsync(default, book.Status.Epoch, default)).Value);
    });

    [Fact]
    public void Reaction_that_is_added_while_the_sink_is_down_misses_nothing() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync(reacts: false);
        await book.OrderAsync(1);
        book.Sink = null;
        await book.OpenAsync();
        await book.OrderAsync(2, 3);
        book.Sink = new();
        await book.OpenAsync();
        Assert.Equal([2, 3], book.Charged);
    });

    [Fact]
    public void Book_of_an_earlier_release_adopts_the_checkpoint_of_a_sink_that_was_down_at_first() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        book.IsServiceDown = true;
        await book.OrderAsync(2, 3);
        await book.CloseAsync();
        await book.Records.DeleteAsync(ProgressBook.Key, (await book.Records.ReadAsync(ProgressBook.Key))!.Version);

        var sink = book.Sink;
        foreach (var next in new[] { null, sink, new() })
        {
            book.Sink = next;
            await book.OpenAsync();
        }
        book.IsServiceDown = false;
        await book.WaitAsync(60);
        Assert.Equal([1, 2, 3], book.Charged);
    });

    [Fact]
    public void Progress_is_written_every_few_seconds_and_not_while_idle() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync([.. Enumerable.Range(1, 20)]);
        Assert.Equal(0, book.Records.ProgressUpdates);
        await book.WaitAsync(60);
        await book.OpenAsync();
        await book.WaitAsync(60);
        Assert.Equal(1, book.Records.ProgressUpdates);
    });

    [Fact]
    public void Ignored_events_are_passed_at_once_and_written_late() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        await book.WaitAsync(6);
        var updates = book.Records.ProgressUpdates;

        for (var second = 0; second < 120; second++)
        {
            await book.IgnoreAsync();
            Assert.Equal(0, book.Status.Lag);
            await book.WaitAsync(1);
        }
        Assert.InRange(book.Records.ProgressUpdates - updates, 1, 4);

        await book.WaitAsync(60);
        Assert.Equal(121, (await ReadAsync(book)).Next.Value);
        Assert.Equal(121, (await book.Sink!.Checkpoints(ProgressBook.Reaction).StartAsync(default, book.Status.Epoch, default)).Value);
        var requests = book.Records.Requests;
        await book.WaitAsync(600);
        Assert.Equal(requests, book.Records.Requests);
    });

    [Theory, InlineData(true), InlineData(false)]
    public void Truncation_and_a_stop_record_the_progress_over_ignored_events(bool stops) => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        await book.WaitAsync(6);
        await book.IgnoreAsync();
        await (stops ? book.CloseAsync() : book.SettleAsync());
        Assert.Equal(2, (await ReadAsync(book)).Next.Value);
    });

    [Fact]
    public void Effect_among_ignored_events_is_in_the_history_within_seconds() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        await book.WaitAsync(6);
        await book.IgnoreAsync();
        await book.WaitAsync(12);
        await book.OrderAsync(2);
        await book.WaitAsync(5);
        Assert.Equal(3, (await ReadAsync(book)).Next.Value);
    });

    [Fact]
    public void Former_owner_stops_retrying() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        book.IsServiceDown = true;
        await book.OrderAsync(1);
        await book.Book.Node.StopAsync(default);
        book.IsServiceDown = false;
        await book.WaitAsync(60);
        Assert.Equal((ProjectionState.Stopped, 0), (book.Status.State, book.Charged.Count));
    });

    [Fact]
    public void Failed_write_is_logged_and_retried_while_the_reaction_continues() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        book.Records.RejectsProgress = true;
        await book.OrderAsync(1);
        await book.WaitAsync(12);
        await book.OrderAsync(2);
        await Assert.ThrowsAsync<DaybookException>(book.SettleAsync);
        book.Records.RejectsProgress = false;
        await book.WaitAsync(6);
        Assert.Equal(2, (await ReadAsync(book)).Next.Value);
        Assert.Single(book.Log.Lines, line => line.Contains("could not be recorded", StringComparison.Ordinal));
    });

    [Fact]
    public void F2_overtaken_owner_does_not_change_the_record() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1, 2);
        await WriteAsync(book, ProgressState.StartingAt(new JournalOffset(1), new Epoch(99), default).ToBytes());
        await book.WaitAsync(6);
        Assert.Equal((99, 1), ((await ReadAsync(book)).Epoch, (await ReadAsync(book)).Next.Value));
    });

    [Fact]
    public void Progress_beyond_the_end_of_the_journal_skips_no_new_event() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        await book.CloseAsync();
        await WriteAsync(book, ProgressState.StartingAt(new JournalOffset(2), new Epoch(1), default).ToBytes());
        await book.OpenAsync();
        await book.OrderAsync(2);
        Assert.Equal([1, 2], book.Charged);
    });

    [Theory]
    [InlineData("""{"format":1,"epoch":1,"history":[[5]]}""", ErrorCode.Corrupted)]
    [InlineData("""{"format":2}""", ErrorCode.NewerFormat)]
    public void Unreadable_record_parks_the_reaction_and_stops_no_command(string text, ErrorCode code) => ProgressBook.Run(async book =>
    {
        await book.Records.CreateAsync(ProgressBook.Key, System.Text.Encoding.UTF8.GetBytes(text));
        await book.OpenAsync();
        await book.OrderAsync(1);
        Assert.Equal((ProjectionState.Parked, code), (book.Status.State, book.Status.Code!.Value));
    });

    [Fact]
    public void Events_are_kept_for_a_reaction_that_is_not_registered_until_it_is_retired() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        await book.OpenAsync(reacts: false);
        await book.SettleAsync();
        await book.OrderAsync(2);
        var refused = await Assert.ThrowsAsync<DaybookException>(book.SettleAsync);
        Assert.Matches("'charge' has not handled .* from offset 1 ", refused.Message);
        await book.Book.Admin.RetireReactionAsync("charge");
        await book.SettleAsync();

        await book.OpenAsync();
        await book.OrderAsync(3);
        Assert.Equal([1, 3], book.Charged);
    });

    [Fact]
    public void Events_before_a_start_that_the_sink_has_not_confirmed_are_kept() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync(reacts: false);
        await book.OrderAsync(1);
        book.Sink = null;
        await book.OpenAsync();
        book.Sink = new();
        await book.OpenAsync(reacts: false);
        Assert.Equal(ErrorCode.InvalidArgument, (await Assert.ThrowsAsync<DaybookException>(book.SettleAsync)).Code);
    });

    [Theory]
    [InlineData("reaction:charge", ErrorCode.InvalidArgument)]
    [InlineData("other", ErrorCode.UnknownType)]
    public void Running_or_unknown_reaction_cannot_be_retired(string name, ErrorCode code) => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        Assert.Equal(code, (await Assert.ThrowsAsync<DaybookException>(() => book.Book.Admin.RetireReactionAsync(name).AsTask())).Code);
    });

    private static async Task<ProgressState> ReadAsync(ProgressBook book) =>
        ProgressState.Parse((await book.Records.ReadAsync(ProgressBook.Key))!);

    private static async Task WriteAsync(ProgressBook book, byte[] value) =>
        await book.Records.UpdateAsync(ProgressBook.Key, value, (await book.Records.ReadAsync(ProgressBook.Key))!.Version);
}
