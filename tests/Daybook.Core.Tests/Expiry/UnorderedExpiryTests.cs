namespace Daybook.Core.Tests.Expiry;

/// <summary>The age of events that were imported, or recorded under a wrong clock.</summary>
[Slow]
public sealed class UnorderedExpiryTests : IAsyncLifetime
{
    private const int Years = 5 * 365;

    private readonly MeteredBook _book = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _book.DisposeAsync().AsTask();

    [Theory]
    [InlineData(true, -Years)]
    [InlineData(true, Years)]
    [InlineData(false, -Years)]
    [InlineData(false, Years)]
    public async Task Event_of_another_time_expires_with_those_around_it(bool isImported, int days)
    {
        var time = _book.Time.GetUtcNow().AddDays(days);
        await MeasureAsync(_book.Time);
        await MeasureAsync(isImported ? _book.Time : new Clock(time), isImported ? new() { OriginalTime = time } : null);
        await MeasureAsync(_book.Time);
        await _book.OpenAsync();

        await _book.ExpireAsync();
        Assert.Equal(3, await CountAsync());
        _book.Time.Advance(TimeSpan.FromDays(31));
        await _book.ExpireAsync();
        Assert.Equal(0, await CountAsync());
    }

    [Fact]
    public async Task Import_into_a_new_book_does_not_make_an_event_younger()
    {
        await MeasureAsync(_book.Time, new() { OriginalTime = _book.Time.GetUtcNow().AddDays(-31) });
        await MeasureAsync(_book.Time);
        await _book.OpenAsync();

        await _book.ExpireAsync();

        Assert.Equal(1, await CountAsync());
    }

    private ValueTask<int> CountAsync() => _book.Book.Streams.ReadAllAsync().CountAsync();

    private async Task MeasureAsync(TimeProvider time, CommandOptions? options = null)
    {
        await using var book = await _book.Builder().OpenAsync(time: time);
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Measure("m", 1), new CommandId(Guid.NewGuid()), options));
    }

    private sealed class Clock(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}
