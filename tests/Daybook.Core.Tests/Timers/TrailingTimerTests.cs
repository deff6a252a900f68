namespace Daybook.Core.Tests.Timers;

/// <summary>The version of the last event that readers see serves as an expected version, although timer events follow it.</summary>
public sealed class TrailingTimerTests
{
    private static readonly StreamId s_seat = new("seat/a1");

    [Fact]
    public void Version_of_the_last_shown_event_is_accepted_once_also_after_a_restart() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(Release);
        await book.SendAsync(new Hold("a1", "ann"));
        await book.OpenAsync(Release);
        var read = await LastAsync(book);
        Assert.Equal(1, read.Named?.Value);

        var first = await SendAsync(book, new Hold("a1", "bob"), "first", read);
        Assert.Equal(4, Assert.IsType<Outcome.Accepted>(first).Version.Value);
        Assert.Equal(first, await SendAsync(book, new Hold("a1", "bob"), "first", read));
        var second = await SendAsync(book, new Hold("a1", "eve"), "second", read);
        Assert.Equal(4, Assert.IsType<Outcome.Conflict>(second).Actual.Value);
        Assert.Equal(second, await book.Book.OutcomeOfAsync(second.CommandId));

        var bought = new[] { new EventData("hall.bought", "{}"u8.ToArray()) };
        Assert.IsType<Outcome.Accepted>(await book.Book.Streams.AppendAsync(s_seat, await LastAsync(book), bought, IdOf("append")));
    });

    [Fact]
    public void Only_one_of_two_commands_that_expect_it_together_is_accepted() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(Release);
        await book.SendAsync(new Hold("a1", "ann"));
        var read = await LastAsync(book);
        var outcomes = await Task.WhenAll(
            SendAsync(book, new Hold("a1", "bob"), "bob", read), SendAsync(book, new Hold("a1", "eve"), "eve", read));
        Assert.Single(outcomes, outcome => outcome is Outcome.Accepted);
        Assert.Single(outcomes, outcome => outcome is Outcome.Conflict);
    });

    [Fact]
    public void Timer_that_a_later_command_has_changed_is_a_conflict() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(Release);
        await book.SendAsync(new Hold("a1", "ann"));
        await book.SendAsync(new Keep("a1"));
        Assert.Equal(3, Assert.IsType<Outcome.Conflict>(await SendAsync(book, new Buy("a1"), "buy", await LastAsync(book))).Actual.Value);
    });

    private static DaybookBuilder Release(DaybookBuilder builder) =>
        builder.AddHandlers(typeof(SeatHandlers)).AddHandlers(typeof(Keeping)).AddTimers();

    private static CommandId IdOf(string key) => CommandId.From("tests", key);

    private static async Task<ExpectedVersion> LastAsync(SimulatedBook book) =>
        ExpectedVersion.Exactly((await book.Book.Streams.ReadAsync(s_seat, null, ReadDirection.Backwards).FirstAsync()).Version);

    private static async Task<Outcome> SendAsync(SimulatedBook book, object command, string key, ExpectedVersion expected) =>
        await book.Book.SendAsync(command, IdOf(key), new CommandOptions { ExpectedVersion = expected });

    private sealed record Keep(string Seat);

    private static class Keeping
    {
        public static Decision Handle(Keep c, Seat seat) => Decision.Nothing.Cancel("expiry");
    }
}
