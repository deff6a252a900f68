using System.Text.Json;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Dashboard.Tests;

public sealed class RetryingReactionTests
{
    [Fact]
    public async Task Retrying_event_is_shown_and_can_be_skipped()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync(book => book.AddReaction<Billing>()
            .ConfigureProjections(options => options with { OverdueAfter = TimeSpan.FromMilliseconds(1) }), partitions: 1);
        var ordered = Assert.IsType<Outcome.Accepted>(await shop.SendAsync(new Order("ink", 1))).Position;
        var projections = shop.Services.GetRequiredService<IProjections>();
        await Wait.UntilAsync(() => projections.Status.Any(status => status.RetryingAt is not null), "the reaction retries");
        JsonElement[] halts = [];
        await Wait.UntilAsync(async () => (halts = await HaltsAsync()).Length > 0, "the reaction is overdue");

        Assert.Equal(("stock/ink", ordered.Offset.Value),
            (halts[0].GetProperty("stream").GetString(), halts[0].GetProperty("offset").GetInt64()));
        var run = (await shop.GetAsync("api/projections")).EnumerateArray().Single(IsRetrying);
        Assert.Equal(ordered.ToString(), run.GetProperty("retryingAt").GetString());
        using var response = await shop.ActAsync("resume",
            $$"""{"projection":"reaction:billing","partition":0,"skip":{{ordered.Offset}}}""");
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        await projections.WaitForAsync("reaction:billing", ordered);

        async Task<JsonElement[]> HaltsAsync() =>
            [.. (await shop.GetAsync("api/overview")).GetProperty("halted").EnumerateArray().Where(IsRetrying)];

        static bool IsRetrying(JsonElement row) => row.GetProperty("state").GetString() == "Retrying";
    }

    [Reaction("billing")]
    public sealed class Billing : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Ordered;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => throw new HttpRequestException("busy");
    }
}
