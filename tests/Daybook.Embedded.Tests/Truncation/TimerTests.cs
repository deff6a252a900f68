namespace Daybook.Embedded.Tests.Truncation;

/// <summary>Timers that are kept in SQLite.</summary>
[Slow]
public sealed class TimerTests : IAsyncLifetime
{
    private readonly Cellar _cellar = new();

    public Task InitializeAsync() => _cellar.OpenAsync();

    public Task DisposeAsync() => _cellar.DisposeAsync().AsTask();

    [Fact]
    public async Task Timer_outlives_the_record_that_set_it()
    {
        await _cellar.FillAsync("early", 1);
        await _cellar.FillAsync("late", 1);
        await DripAsync("early", TimeSpan.FromHours(1));
        await DripAsync("late", TimeSpan.FromHours(3));
        await _cellar.FillAsync();
        Assert.All(await _cellar.TruncateAllAsync(), start => Assert.True(start.Value > 0, "Nothing was truncated."));

        await _cellar.OpenAsync(time: new LaterTime(TimeSpan.FromHours(2)));
        await FilledAsync("early", 8);
        Assert.Equal(1, (await _cellar.Book.ReadAsync<Jar>("late")).State!.Amount);
        await _cellar.OpenAsync(time: new LaterTime(TimeSpan.FromHours(4)));
        await FilledAsync("late", 8);
        await FilledAsync("early", 8);
    }

    private async Task DripAsync(string jar, TimeSpan after) => Assert.IsType<Outcome.Accepted>(
        await _cellar.Book.SendAsync(new Drip(jar, 7, DateTimeOffset.UtcNow + after), new CommandId(Guid.NewGuid())));

    private Task FilledAsync(string jar, int amount) => Wait.UntilAsync(
        async () => (await _cellar.Book.ReadAsync<Jar>(jar)).State?.Amount == amount, $"the jar '{jar}' held {amount}");

    /// <summary>The system's clock, set forwards.</summary>
    private sealed class LaterTime(TimeSpan by) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + by;
    }
}
