namespace Daybook.Core.Tests.CommandIds;

/// <summary>A takeover on a clock that is ahead forgets no command, and a pause does not keep commands for ever.</summary>
public sealed class FastClockTests : IAsyncLifetime
{
    private static readonly TimeSpan s_ahead = TimeSpan.FromDays(400);

    private readonly BusyBook _busy = new();

    public async Task InitializeAsync()
    {
        await _busy.OpenAsync();
        await _busy.SendSamplesAsync();
    }

    public async Task DisposeAsync() => await _busy.DisposeAsync();

    [Fact]
    public async Task J5_takeovers_on_a_clock_that_is_ahead_keep_the_runs_and_the_window()
    {
        await _busy.PushOutAsync();
        await _busy.SendSamplesAsync();
        await ReopenAheadAsync();
        await _busy.TrafficAsync(1);
        await _busy.OpenAsync();
        await _busy.PushOutAsync();
        await _busy.ExpectRetriesAsync();
    }

    [Fact]
    public async Task J5_first_index_on_a_clock_that_is_ahead_has_the_commands_before_the_window()
    {
        await _busy.PushOutAsync();
        await _busy.EditAsync(manifest => manifest with { Format = 1, Commands = null });
        await ReopenAheadAsync();
        await _busy.ExpectRetriesAsync();
    }

    [Fact]
    public async Task Uptime_of_several_owners_adds_up_to_the_retention()
    {
        await _busy.PushOutAsync();
        for (var owner = 0; owner < 3; owner++)
        {
            await ReopenAheadAsync();
            await _busy.ExpectRetriesAsync();
            _busy.Time.Pass(TimeSpan.FromHours(9));
            await _busy.SettleAsync();
        }
        Assert.Empty(_busy.Runs);
    }

    [Fact]
    public async Task Runs_of_short_lived_owners_are_merged()
    {
        for (var owner = 0; owner < 12; owner++)
        {
            await _busy.TrafficAsync(BusyBook.Window / 2);
            await _busy.SettleAsync();
            await ReopenAheadAsync();
        }
        await _busy.SettleAsync();
        Assert.Contains(_busy.Runs, run => run.Newest - run.Oldest > s_ahead.TotalMilliseconds * 1.5);
        await _busy.ExpectRetriesAsync();
    }

    private async Task ReopenAheadAsync()
    {
        await _busy.DisposeAsync();
        _busy.Time.Jump(s_ahead);
        await _busy.OpenAsync();
    }
}
