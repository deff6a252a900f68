namespace Daybook.Core.Tests.CommandIds;

/// <summary>Commands that were recorded while the clock was behind are remembered for the whole retention.</summary>
public sealed class SlowClockTests
{
    [Fact]
    public async Task J5_clock_that_is_set_back_after_a_quiet_day_expires_nothing()
    {
        await using var busy = new BusyBook();
        await busy.OpenAsync();
        busy.Time.Pass(TimeSpan.FromHours(25));

        busy.Time.Jump(TimeSpan.FromDays(-2));
        await busy.SendSamplesAsync();
        await busy.PushOutAsync();
        busy.Time.Jump(TimeSpan.FromDays(2));
        await busy.SettleAsync();

        await busy.ExpectRetriesAsync();
    }
}
