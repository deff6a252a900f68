using System.Globalization;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Core.Tests.Timers;

/// <summary>Recurring timers are told from endless loops.</summary>
public sealed class CommandChainTests
{
    [Theory]
    [InlineData(1000, 0, false)]
    [InlineData(1, 0, false)]
    [InlineData(100, 3600, false)]
    [InlineData(60_000, 8 * 86_400, false)]
    [InlineData(100, 3600, true)]
    public void Timer_at_a_fixed_rate_is_no_loop(int periodMilliseconds, int secondsBehind, bool isThroughReaction)
    {
        var due = DateTimeOffset.UnixEpoch.AddSeconds(-secondsBehind);
        Assert.InRange(LongestChain(_ => due = due.AddMilliseconds(periodMilliseconds), isThroughReaction), 0, 10);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-86_400)]
    public void Timer_that_is_always_due_at_once_is_a_loop(int seconds) =>
        Assert.Equal(200, LongestChain(now => now.AddSeconds(seconds), isThroughReaction: false));

    [Fact]
    public void Timer_whose_time_never_changes_is_a_loop() =>
        Assert.Equal(200, LongestChain(_ => DateTimeOffset.MinValue, isThroughReaction: false));

    [Fact]
    public void Retry_of_a_chain_that_was_stopped_begins_a_new_one() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(builder => builder.AddHandlers(typeof(SeatHandlers)).AddTimers());
        await book.SendAsync(new Hold("a1", "ann", book.Time.GetUtcNow()), CommandOptions.None.With(CommandChain.Header, "10000"));
        await book.WaitAsync(1);
        Assert.Equal(ProjectionState.Parked, book.StatusOf("reaction:failed_timers").State);
        book.Book.Projections.Retry("reaction:failed_timers", default);
        await book.WaitAsync(1);
        Assert.Null((await book.Book.ReadAsync<Seat>("a1")).State!.Holder);
    });

    /// <summary>Runs 200 turns of a timer, each of which takes 2 to 3 ms.</summary>
    /// <param name="next">Gets the time of a turn, and returns when the next is due.</param>
    /// <param name="isThroughReaction">Whether a reaction's command sets the next timer.</param>
    private static int LongestChain(Func<DateTimeOffset, DateTimeOffset> next, bool isThroughReaction)
    {
        var (random, longest) = (new Random(1), 0);
        var metadata = new EventMetadata { CommandId = new CommandId(Guid.NewGuid()), Time = DateTimeOffset.UnixEpoch };
        for (var turn = 0; turn < 200; turn++)
        {
            var at = next(metadata.Time);
            var time = (at > metadata.Time ? at : metadata.Time).AddTicks(random.Next(20_000, 30_000));
            metadata = metadata with { Time = time, Headers = CommandChain.AfterTimer(metadata, at) };
            if (isThroughReaction)
                metadata = metadata with { Headers = CommandChain.After(metadata) };
            longest = Math.Max(longest, int.Parse(metadata.Headers?[CommandChain.Header] ?? "0", CultureInfo.InvariantCulture));
        }
        return longest;
    }
}
