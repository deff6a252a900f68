using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Dashboard.Tests;

/// <summary>The search for a command in journals whose times are out of order.</summary>
public sealed class UnorderedTrailTests
{
    [Theory]
    [InlineData(-2_000, 10)]
    [InlineData(-2_000, 2_500)]
    [InlineData(2_000, 2_500)]
    public async Task Transaction_is_whole_among_records_of_other_times(int days, int others)
    {
        var (clock, id) = (new Clock(), Guid.NewGuid());
        await using var shop = await RunningShop.StartAsync(app => app.Services.AddSingleton<TimeProvider>(clock), partitions: 16);
        await OrderAsync(days, others);
        await shop.Book.SendAsync(new Move("ink", "paper", 1), new CommandId(id));
        await OrderAsync(days, 2 * others);

        var events = await EventsAsync("");
        Assert.Equal(2, events.Select(position => position.Split('@')[0]).Distinct().Count());
        foreach (var position in events)
            Assert.Equal(events, await EventsAsync($"?at={position}"));

        async Task OrderAsync(int shift, int count)
        {
            clock.Shift = TimeSpan.FromDays(shift);
            foreach (var some in Enumerable.Range(0, 2 * count).Chunk(1000))
                await Task.WhenAll(some.Select(i => shop.SendAsync(new Order(i % 2 == 0 ? "ink" : "paper", 50))));
            clock.Shift = default;
        }

        // A search has a time limit, so on a busy machine it may say that it is incomplete.
        async Task<string[]> EventsAsync(string query)
        {
            var trail = default(JsonElement);
            await Wait.UntilAsync(
                async () => (trail = await shop.GetAsync($"api/commands/{id}{query}")).GetProperty("isComplete").GetBoolean(),
                "the search is complete");
            return [.. trail.GetProperty("commands")[0].GetProperty("events").EnumerateArray()
                .Select(each => each.GetProperty("position").GetString()!)];
        }
    }

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }
}
