using Daybook.Core.Features;
using Daybook.Core.Tests.Projections;

namespace Daybook.Core.Tests.Timers;

[Slow]
public sealed class TimerTests : IAsyncLifetime
{
    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);
    private TimerBook _timers = null!;

    private static TimeSpan Quarter => SeatHandlers.Quarter;

    public async Task InitializeAsync() => _timers = await TimerBook.OpenAsync();

    public Task DisposeAsync() => _timers.DisposeAsync().AsTask();

    [Fact]
    public async Task Command_is_sent_at_its_time_and_not_before()
    {
        await _timers.SendAsync(new Hold("a1", "ann"));
        _timers.Clock.Pass(s_minute);
        await _timers.SendAsync(new Hold("b1", "bob"));
        _timers.Clock.Pass(Quarter - s_minute);
        Assert.Equal(["a1 held", "b1 held", "a1 released"], await _timers.NextAsync(3));
        _timers.Clock.Pass(s_minute);
        Assert.Equal(["b1 released"], await _timers.NextAsync(1));
    }

    [Fact]
    public async Task Time_in_the_past_means_now()
    {
        await _timers.SendAsync(new Hold("a1", "ann", _timers.Clock.GetUtcNow().AddYears(-1)));
        Assert.Equal(["a1 held", "a1 released"], await _timers.NextAsync(2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Command_is_sent_once_over_restarts_also_by_read_models_that_are_made_anew(bool keepsReadModels)
    {
        await _timers.SendAsync(new Hold("a1", "ann"));
        await _timers.ReopenAsync(keepsReadModels);
        _timers.Clock.Pass(Quarter);
        Assert.Equal(["a1 held", "a1 released"], await _timers.NextAsync(2));
        await _timers.ReopenAsync(keepsReadModels);
        await _timers.SendAsync(new Hold("b1", "bob"));
        await _timers.ReopenAsync(keepsReadModels);
        _timers.Clock.Pass(Quarter);
        Assert.Equal(["b1 held", "b1 released"], await _timers.NextAsync(2));
    }

    [Fact]
    public async Task Time_that_comes_while_the_book_is_closed_is_made_up_for()
    {
        await _timers.SendAsync(new Hold("a1", "ann"));
        await _timers.DisposeAsync();
        _timers.Clock.Pass(Quarter);
        await _timers.ReopenAsync();
        Assert.Equal(["a1 held", "a1 released"], await _timers.NextAsync(2));
    }

    [Fact]
    public async Task Cancelled_command_is_never_sent()
    {
        await _timers.SendAsync(new Hold("a1", "ann"));
        await _timers.SendAsync(new Hold("b1", "bob"));
        await _timers.SendAsync(new Buy("a1"));
        _timers.Clock.Pass(Quarter);
        Assert.Equal(["a1 held", "b1 held", "a1 bought", "b1 released"], await _timers.NextAsync(4));
    }

    [Fact]
    public async Task Command_under_the_same_name_replaces_the_earlier_one()
    {
        await _timers.SendAsync(new Hold("a1", "ann"));
        _timers.Clock.Pass(s_minute);
        await _timers.SendAsync(new Hold("a1", "bob"));
        await _timers.SendAsync(new Hold("b1", "eve", _timers.Clock.GetUtcNow() + Quarter - s_minute));
        _timers.Clock.Pass(Quarter - s_minute);
        Assert.Equal(["a1 held", "a1 held", "b1 held", "b1 released"], await _timers.NextAsync(4));
        _timers.Clock.Pass(s_minute);
        Assert.Equal(["a1 released"], await _timers.NextAsync(1));
        Assert.Null((await _timers.Book.ReadAsync<Seat>("a1")).State!.Holder);
    }

    [Fact]
    public async Task Cancellation_that_is_acknowledged_before_the_time_holds_however_late_the_timers_read_it()
    {
        for (var i = 0; i < 50; i++)
        {
            await _timers.SendAsync(new Hold($"a{i}", "ann"));
            await _timers.SendAsync(new Buy($"a{i}"));
            _timers.Clock.Pass(Quarter);
        }
        await _timers.SendAsync(new Hold("b1", "bob"));
        _timers.Clock.Pass(Quarter);
        Assert.DoesNotContain(await _timers.NextAsync(102), e => e[0] == 'a' && e.EndsWith("released", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Clock_that_is_set_forwards_has_the_command_sent_within_a_second()
    {
        await _timers.SendAsync(new Hold("a1", "ann"));
        _timers.Clock.Set(Quarter);
        _timers.Clock.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(["a1 held", "a1 released"], await _timers.NextAsync(2));
    }

    [Fact]
    public async Task Clock_that_is_set_back_has_the_command_sent_later_and_once()
    {
        await _timers.SendAsync(new Hold("a1", "ann"));
        _timers.Clock.Set(-Quarter);
        _timers.Clock.Pass(Quarter);
        await _timers.SendAsync(new Hold("b1", "bob", _timers.Clock.GetUtcNow()));
        Assert.Equal(["a1 held", "b1 held", "b1 released"], await _timers.NextAsync(3));
        _timers.Clock.Pass(Quarter);
        Assert.Equal(["a1 released"], await _timers.NextAsync(1));
        _timers.Clock.Set(-Quarter);
        await _timers.SendAsync(new Hold("c1", "eve"));
        _timers.Clock.Pass(Quarter);
        Assert.Equal(["c1 held", "c1 released"], await _timers.NextAsync(2));
    }

    [Fact]
    public async Task Thousands_that_are_due_together_are_each_sent_once()
    {
        var until = _timers.Clock.GetUtcNow() + Quarter;
        await Task.WhenAll(Enumerable.Range(0, 2500).Select(i => _timers.SendAsync(new Hold($"s{i}", "ann", until))));
        Assert.Equal(2500, (await _timers.NextAsync(2500)).Count);
        _timers.Clock.Pass(Quarter);
        Assert.Distinct(await _timers.NextAsync(2500));
    }

    [Fact]
    public async Task Ends_of_timers_are_recorded_together_and_in_parts_where_a_record_is_too_small()
    {
        await using var small = await TimerBook.OpenAsync(maxRecordBytes: 1024);
        foreach (var (timers, records) in new[] { (_timers, 1), (small, 16) })
        {
            var until = timers.Clock.GetUtcNow() + Quarter;
            await Task.WhenAll(Enumerable.Range(0, 100).Select(i => timers.SendAsync(new Hold($"s{i}", "ann", until))));
            timers.Clock.Pass(Quarter);
            var ended = new List<TimersEnded>();
            await foreach (var e in timers.Book.Streams.SubscribeAsync(filter: new EventFilter { Types = ["daybook.timers-ended.v1"] },
                cancellationToken: Runs.Limit))
            {
                ended.Add((TimersEnded)e.Deserialize());
                if (ended.Sum(record => record.Timers.Length) == 100)
                    break;
            }
            Assert.Equal(records, ended.Count(record => record.Timers.Length > 0));
        }
    }

    [Theory]
    [InlineData("unknown", "The timer 'x' would send a 'System.Version', for which no handler is registered.")]
    [InlineData("late", "un-representable DateTime")]
    [InlineData("absent", "'seat/a1' does not exist yet")]
    [InlineData("cancel", "'seat/a1' does not exist yet")]
    [InlineData("long", "a name of 1 to 200 characters")]
    public async Task What_cannot_be_scheduled_is_an_error_of_the_decision(string how, string why)
    {
        var error = await Assert.ThrowsAsync<DaybookException>(() => _timers.SendAsync(new Misuse("a1", how)));
        Assert.Equal(ErrorCode.HandlerFailed, error.Code);
        Assert.Contains("Misuse", error.Message, StringComparison.Ordinal);
        Assert.Contains(why, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Book_without_timers_refuses_to_schedule()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(SeatHandlers)).OpenAsync();
        var error = await Assert.ThrowsAsync<DaybookException>(
            () => book.SendAsync(new Hold("a1", "ann"), new CommandId(Guid.NewGuid())).AsTask());
        Assert.Contains("AddTimers()", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task J8_command_that_fails_for_good_parks_visibly_while_others_are_sent()
    {
        SeatHandlers.IsBroken = true;
        await _timers.SendAsync(new Plant("a1"));
        await _timers.SendAsync(new Hold("b1", "bob"));
        _timers.Clock.Pass(Quarter);
        Assert.Equal(["a1 held", "b1 held", "b1 released"], await _timers.NextAsync(3));
        var parked = await Assert.ThrowsAsync<DaybookException>(
            () => _timers.Book.Projections.WaitForAsync("reaction:failed_timers", new Position(default,
                new JournalOffset(1_000_000)), Runs.Limit).AsTask());
        Assert.Contains("the pipe is broken", parked.Message, StringComparison.Ordinal);

        SeatHandlers.IsBroken = false;
        _timers.Book.Projections.Retry("reaction:failed_timers", default);
        Assert.Equal(["a1 held"], await _timers.NextAsync(1));
    }

    [Fact]
    public async Task Command_that_schedules_itself_recurs()
    {
        await _timers.SendAsync(new Repeat("a1", s_minute));
        for (var i = 0; i < 5; i++)
        {
            Assert.Equal(["a1 held"], await _timers.NextAsync(1));
            _timers.Clock.Pass(s_minute);
        }
    }

    [Fact]
    public async Task Process_that_sends_to_itself_without_a_pause_is_stopped_and_named()
    {
        var almost = new CommandOptions { Headers = new Dictionary<string, string> { ["daybook.chain"] = "9990" } };
        await _timers.Book.SendAsync(new Repeat("a1", TimeSpan.Zero), new CommandId(Guid.NewGuid()), almost);
        var parked = await Assert.ThrowsAsync<DaybookException>(
            () => _timers.Book.Projections.WaitForAsync("reaction:failed_timers", new Position(default,
                new JournalOffset(1_000_000)), Runs.Limit).AsTask());
        Assert.Contains("10000 commands in a row", parked.Message, StringComparison.Ordinal);
        Assert.Equal(11, (await _timers.NextAsync(11)).Count);
    }
}
