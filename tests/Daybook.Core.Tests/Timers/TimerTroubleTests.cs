using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Servers;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Timers;

/// <summary>No timer stalls or ends without a trace, and none holds up another.</summary>
public sealed class TimerTroubleTests
{
    private const string Sender = "reaction:timers", Failed = "reaction:failed_timers";

    [Fact]
    public void Slow_command_holds_up_no_other_and_is_reported_until_it_returns() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(Gated);
        book.Gate.Before = async (command, _) =>
        {
            if (command is Expire { Seat: "slow" })
                await book.WaitAsync(100);
            return null;
        };
        await HoldAsync(book, "slow", "together");
        await book.WaitAsync(2);
        await HoldAsync(book, "later");
        await book.WaitAsync(10);
        Assert.Equal("slow", await HeldAsync(book, "slow", "together", "later"));
        Assert.Equal(ProjectionState.Retrying, book.StatusOf(Sender).State);
        Assert.Contains(nameof(Expire), book.StatusOf(Sender).Error, StringComparison.Ordinal);
        Assert.False(book.StatusOf(Sender).IsOverdue);
        await book.WaitAsync(30);
        Assert.True(book.StatusOf(Sender).IsOverdue);
        await book.WaitAsync(70);
        Assert.False(book.StatusOf(Sender).IsOverdue);
        Assert.Equal("", await HeldAsync(book, "slow"));
        Assert.Equal(ProjectionState.Running, book.StatusOf(Sender).State);
        Assert.Equal(1, book.Logged("Warning: The job timers", nameof(Expire)));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Command_that_hangs_makes_the_job_stuck_and_a_later_timer_does_not(bool hasTraffic) => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(Gated);
        book.Gate.Before = async (command, _) =>
        {
            if (command is Expire { Seat: "hangs" })
                await book.WaitAsync(400);
            return null;
        };
        await book.SendAsync(new Hold("tomorrow", "ann", book.Time.GetUtcNow().AddDays(1)));
        await HoldAsync(book, "hangs");
        for (var i = 0; i < 7; i++)
        {
            await HoldAsync(book, hasTraffic ? [$"{i}"] : []);
            await book.WaitAsync(10);
        }

        var stuck = Assert.Single(book.Book.Jobs.Status(), job => job.IsStuck);
        Assert.Equal(("timers on partition 0", true), (stuck.Title(), stuck.IsCritical));
        Assert.Contains(nameof(Expire), stuck.Reason, StringComparison.Ordinal);
        await book.Book.Jobs.IdleAsync();
        Assert.Equal("tomorrow", await HeldAsync(book, "hangs", "tomorrow"));
    });

    [Fact]
    public async Task Command_that_blocks_its_thread_holds_up_no_other()
    {
        using var release = new ManualResetEventSlim();
        var gate = new Gate();
        gate.Before = (command, token) =>
        {
            if (command is Expire { Seat: "blocked" })
                release.Wait(token);
            return Task.FromResult<string?>(null);
        };
        await using var book = await Gated(new DaybookBuilder().UseMemory().Configure(o => o.Partitions = 1))
            .OpenAsync(new ServiceCollection().AddSingleton(gate).BuildServiceProvider());
        await book.Send(new Hold("blocked", "ann", DateTimeOffset.UnixEpoch));
        await book.Send(new Hold("next", "bob", DateTimeOffset.UnixEpoch.AddDays(1)));
        await Wait.UntilAsync(async () => (await book.ReadAsync<Seat>("next")).State!.Holder is null, "the next timer was sent");
        Assert.Equal("ann", (await book.ReadAsync<Seat>("blocked")).State!.Holder);
        release.Set();
    }

    [Fact]
    public void Command_that_times_out_is_reported_and_retried_until_it_succeeds_or_is_cancelled() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(Gated);
        var attempts = 0;
        book.Gate.Before = (command, _) => command is Expire { Seat: not "fine" } && ++attempts > 0
            ? throw new TimeoutException("no answer") : Task.FromResult<string?>(null);
        await HoldAsync(book, "retried", "cancelled", "fine");
        await book.WaitAsync(100);
        Assert.Equal("retried cancelled", await HeldAsync(book, "retried", "cancelled", "fine"));
        Assert.InRange(attempts, 16, 30);
        Assert.True(book.StatusOf(Sender).IsOverdue);
        Assert.Matches("retried: 2, such as .*Expire.*: no answer", book.StatusOf(Sender).Error);
        Assert.Equal(1, book.Logged("Warning: The job timers", "no answer"));
        await book.SendAsync(new Buy("cancelled"));
        book.Gate.Before = (_, _) => Task.FromResult<string?>(null);
        await book.WaitAsync(60);
        Assert.Equal("cancelled", await HeldAsync(book, "retried", "cancelled"));
        Assert.Null(book.StatusOf(Sender).Error);
    });

    [Fact]
    public void Command_that_a_behavior_rejects_parks_and_can_be_retried() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(Gated);
        book.Gate.Before = (command, _) => Task.FromResult(command is Expire { Seat: "a1" } ? "not-signed-in" : null);
        await HoldAsync(book, "a1", "b1");
        await book.WaitAsync(3);
        Assert.Equal("a1", await HeldAsync(book, "a1", "b1"));
        Assert.Equal(ProjectionState.Parked, book.StatusOf(Failed).State);
        Assert.Matches("A behavior rejected .*Expire' as 'not-signed-in'", book.StatusOf(Failed).Error);
        Assert.Equal(1, book.Logged("Error: The timer command", "not-signed-in"));
        book.Gate.Before = (_, _) => Task.FromResult<string?>(null);
        book.Book.Projections.Retry(Failed, default);
        await book.WaitAsync(1);
        Assert.Equal("", await HeldAsync(book, "a1"));
    });

    [Fact]
    public void Command_that_its_handler_rejects_ends_the_timer_and_is_logged() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(builder => Gated(builder).AddHandlers(typeof(Resales)));
        await book.SendAsync(new Hold("a1", "ann"));
        await book.SendAsync(new Resell("a1"));
        await book.WaitAsync(3);
        Assert.Equal(1, book.Logged("Information: The timer command", "taken"));
        Assert.All(book.Book.Projections.Status, status => Assert.Equal(ProjectionState.Running, status.State));
    });

    [Fact]
    public void Release_without_timers_reports_the_pending_ones_until_they_are_cancelled() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(Gated);
        await HoldAsync(book, "fired");
        await book.WaitAsync(3);
        await book.OpenAsync(WithoutTimers);
        await book.WaitAsync(1);
        Assert.Empty(book.Book.Projections.Status);

        await book.OpenAsync(Gated);
        await book.SendAsync(new Hold("a1", "ann"));
        await book.OpenAsync(WithoutTimers);
        await book.WaitAsync(1);
        Assert.Equal(ProjectionState.Parked, book.StatusOf(Sender).State);
        Assert.Equal(1, book.Logged("Error", "Pending timers: 1; the first is 'expiry' of 'seat/a1'"));
        await book.SendAsync(new Buy("a1"));
        await book.WaitAsync(1);
        Assert.Empty(book.Book.Projections.Status);
    });

    [Fact]
    public void Release_without_timers_finds_the_first_timer_of_a_book() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(Gated, partitions: 4);
        await book.SendAsync(new Hold("a1", "ann"));
        await book.OpenAsync(WithoutTimers, partitions: 4);
        await book.WaitAsync(1);
        Assert.Contains("AddTimers()", book.StatusOf(Sender).Error, StringComparison.Ordinal);
    });

    [Fact]
    public void Foreign_event_does_not_stop_timers() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(Gated);
        await book.AppendAsync("sensor/17", "reading");
        await HoldAsync(book, "a1");
        await book.WaitAsync(3);
        Assert.Equal("", await HeldAsync(book, "a1"));
    });

    private static DaybookBuilder WithoutTimers(DaybookBuilder builder) => builder.AddHandlers(typeof(SeatHandlers));

    private static DaybookBuilder Gated(DaybookBuilder builder) => WithoutTimers(builder).AddTimers().AddBehavior<Gate>();

    /// <summary>Holds seats for a second.</summary>
    private static async Task HoldAsync(SimulatedBook book, params string[] seats)
    {
        var until = book.Time.GetUtcNow().AddSeconds(1);
        foreach (var seat in seats)
            await book.SendAsync(new Hold(seat, "ann", until));
    }

    private static async Task<string> HeldAsync(SimulatedBook book, params string[] seats)
    {
        var held = new List<string>();
        foreach (var seat in seats)
        {
            if ((await book.Book.ReadAsync<Seat>(seat)).State!.Holder is not null)
                held.Add(seat);
        }
        return string.Join(' ', held);
    }

    public sealed record Resell(string Seat);

    public static class Resales
    {
        public static Decision Handle(Resell c, Seat seat, CommandContext context) =>
            Decision.Emit(new Bought()).Schedule(new Hold(c.Seat, "bob"), context.Time, "resale");
    }
}
