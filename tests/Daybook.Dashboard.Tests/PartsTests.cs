using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Dashboard.Tests;

/// <summary>What only some books have.</summary>
public sealed class PartsTests
{
    [Fact]
    public async Task Named_subscription_is_shown_with_what_it_has_set_aside()
    {
        await using var shop = await RunningShop.StartAsync();
        await shop.SendAsync(new Order("ink", 5));
        await shop.SendAsync(new Order("ink", 6));
        await foreach (var delivered in shop.Book.Streams.SubscribeAsync("exports"))
        {
            if (delivered.Recorded.Version.Value == 2)
                break; // asking for it has parked the first
            delivered.Park("The other side is closed.");
        }

        await Wait.UntilAsync(
            async () => (await shop.GetAsync("api/parts")).GetProperty("subscriptions") is var rows && rows.GetArrayLength() == 1
            && rows[0].GetProperty("parked").GetInt32() == 1, "the parked event");

        var row = (await shop.GetAsync("api/parts")).GetProperty("subscriptions")[0];
        Assert.Equal(("exports", "The other side is closed."),
            (row.GetProperty("name").GetString(), row.GetProperty("reason").GetString()));
    }

    [Fact]
    public async Task Warnings_of_Daybook_are_kept_and_those_of_others_are_not()
    {
        await using var shop = await RunningShop.StartAsync();
        var logging = shop.Services.GetRequiredService<ILoggerFactory>();
#pragma warning disable CA1848, CA2254 // the logger of a test
        logging.CreateLogger("Daybook.Somewhere").LogWarning(new InvalidOperationException("disk"), "It is slow");
        logging.CreateLogger("Daybook.Somewhere").LogWarning(new InvalidOperationException("disk"), "It is slow");
        logging.CreateLogger("Daybook.Somewhere").LogInformation("It is fine");
        logging.CreateLogger("Other").LogError("It is broken");
#pragma warning restore CA1848, CA2254

        var failures = (await shop.GetAsync("api/parts")).GetProperty("failures").EnumerateArray().ToArray();
        var slow = Assert.Single(failures, failure => failure.GetProperty("message").GetString() == "It is slow");
        Assert.Equal((2, "InvalidOperationException: disk"),
            (slow.GetProperty("count").GetInt32(), slow.GetProperty("error").GetString()));
        Assert.DoesNotContain(failures, failure => failure.GetProperty("message").GetString() is "It is fine" or "It is broken");
    }

    [Fact]
    public async Task Removal_drops_the_warnings_that_may_quote_its_data()
    {
        await using var shop = await RunningShop.StartAsync();
        await shop.SendAsync(new Order("ink", 5));
        var logger = shop.Services.GetRequiredService<ILoggerFactory>().CreateLogger("Daybook.Somewhere");
#pragma warning disable CA1848 // the logger of a test
        logger.LogWarning("Before the removal");

        await shop.Book.Admin.DeleteAggregatesAsync([new StreamId("stock/ink")]);

        Assert.DoesNotContain("Before the removal", $"{await shop.GetAsync("api/parts")}", StringComparison.Ordinal);
        logger.LogWarning("After the removal");
#pragma warning restore CA1848
        Assert.Contains("After the removal", $"{await shop.GetAsync("api/parts")}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Partition_is_shown_with_its_projections_and_ledgers()
    {
        await using var shop = await RunningShop.StartAsync();
        var accepted = Assert.IsType<Outcome.Accepted>(await shop.SendAsync(new Order("ink", 5)));

        var partition = await shop.GetAsync($"api/partitions/{accepted.Position.Partition}");

        Assert.True(partition.GetProperty("head").GetInt64() > accepted.Position.Offset.Value);
        var names = partition.GetProperty("projections").EnumerateArray().Select(projection => projection.GetProperty("name").GetString());
        Assert.Equal(["Projection levels v1", "Reaction 'refill'"], names);
        Assert.Equal(0, partition.GetProperty("journal").GetProperty("ledgers")[0].GetProperty("first").GetInt64());
        Assert.Equal(HttpStatusCode.NotFound, (await shop.Client.GetAsync("api/partitions/4")).StatusCode);
    }
}
