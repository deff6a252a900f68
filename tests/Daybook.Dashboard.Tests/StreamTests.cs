using System.Net;
using System.Text.Json;

namespace Daybook.Dashboard.Tests;

/// <summary>Streams, states of the past, and what follows from a command.</summary>
public sealed class StreamTests
{
    [Fact]
    public async Task Streams_are_found_by_key_and_by_how_their_names_begin()
    {
        await using var shop = await RunningShop.StartAsync();
        foreach (var item in new[] { "ink/black", "ink/blue", "paper" })
            await shop.SendAsync(new Order(item, 5));

        Assert.Equal(["stock/paper"], await FoundAsync(shop, "paper"));
        Assert.Equal(["stock/ink/black", "stock/ink/blue"], await FoundAsync(shop, "stock/ink"));
        Assert.Equal(["stock/ink/black", "stock/ink/blue", "stock/paper"], await FoundAsync(shop, ""));
        Assert.Empty(await FoundAsync(shop, "glue"));
        Assert.Equal(["stock"], (await shop.GetAsync("api/categories")).EnumerateArray().Select(name => name.GetString()));
    }

    [Fact]
    public async Task Search_goes_on_where_it_stopped_and_finds_each_stream_once()
    {
        await using var shop = await RunningShop.StartAsync();
        var names = Enumerable.Range(0, 450).Select(number => $"stock/{number:000}").ToArray();
        await Task.WhenAll(names.Select(name => shop.SendAsync(new Order(name[6..], 5))));

        Assert.Equal(names, await FoundAsync(shop, "stock/"));
    }

    [Fact]
    public async Task Missing_or_malformed_argument_is_a_bad_request()
    {
        await using var shop = await RunningShop.StartAsync();

        string[] addresses =
            ["api/events", "api/state?stream=stock/ink", "api/events?stream=stock/ink&before=x", "api/events?stream=stock/ink&before="];
        foreach (var address in addresses)
        {
            using var response = await shop.Client.GetAsync(address);
            Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    public async Task Request_for_no_records_gets_the_first_entry(int count)
    {
        await using var shop = await RunningShop.StartAsync();
        await shop.SendAsync(new Order("ink", 1));
        var first = (await shop.GetAsync("api/records?stream=stock/ink")).GetProperty("events")[0];

        var page = await shop.GetAsync($"api/records/{first.GetProperty("partition")}?from=0&count={count}");

        Assert.InRange(page.GetProperty("next").GetInt64(), 1, long.MaxValue);
    }

    [Fact]
    public async Task Events_come_newest_first_and_page_by_page()
    {
        await using var shop = await RunningShop.StartAsync();
        for (var pieces = 1; pieces <= 60; pieces++)
            await shop.SendAsync(new Order("ink", pieces));

        var newest = await shop.GetAsync("api/events?stream=stock/ink");
        var older = await shop.GetAsync("api/events?stream=stock/ink&before=11");

        Assert.Equal(60, newest.GetProperty("version").GetInt64());
        Assert.Equal(Enumerable.Range(11, 50).Reverse(), Versions(newest));
        Assert.Equal(Enumerable.Range(1, 10).Reverse(), Versions(older));
        Assert.Contains("60", newest.GetProperty("events")[0].GetProperty("body").GetString(), StringComparison.Ordinal);

        static IEnumerable<int> Versions(JsonElement page) => page.GetProperty("events").EnumerateArray()
            .Select(each => each.GetProperty("version").GetInt32());
    }

    [Fact]
    public async Task State_of_an_earlier_version_comes_with_the_one_before_it()
    {
        await using var shop = await RunningShop.StartAsync();
        foreach (var pieces in new[] { 5, 7, 11 })
            await shop.SendAsync(new Order("ink", pieces));

        var second = await shop.GetAsync("api/state?stream=stock/ink&version=2");
        var first = await shop.GetAsync("api/state?stream=stock/ink&version=1");

        Assert.Equal((12, 5), (PiecesOf(second, "state"), PiecesOf(second, "stateBefore")));
        Assert.Equal((5, null), (PiecesOf(first, "state"), PiecesOf(first, "stateBefore")));
        Assert.Equal(System.Net.HttpStatusCode.BadRequest, (await shop.Client.GetAsync("api/state?stream=stock/ink&version=4")).StatusCode);
        Assert.Equal(System.Net.HttpStatusCode.NotFound, (await shop.Client.GetAsync("api/state?stream=log/1&version=1")).StatusCode);

        static int? PiecesOf(JsonElement at, string name) =>
            at.GetProperty(name).GetString() is { } state ? JsonDocument.Parse(state).RootElement.GetProperty("pieces").GetInt32() : null;
    }

    [Fact]
    public async Task Command_is_shown_with_those_that_it_has_caused()
    {
        await using var shop = await RunningShop.StartAsync();
        var id = Guid.NewGuid();
        await shop.SendAsync(new Order("ink", 500));
        await shop.SendAsync(new Order("other", 500));
        await shop.Book.SendAsync(new Take("ink", 95), new CommandId(id));

        var trail = await TrailAsync(shop, id, commands: 2);
        Assert.Equal("accepted", trail.GetProperty("outcome").GetString());
        Assert.Equal([(0, "shop.taken.v1", 2), (1, "shop.ordered.v1", 3)], trail.GetProperty("commands").EnumerateArray().Select(command =>
        {
            var its = command.GetProperty("events")[0];
            return (command.GetProperty("depth").GetInt32(), its.GetProperty("type").GetString()!, its.GetProperty("version").GetInt32());
        }));
        var refill = trail.GetProperty("commands")[1].GetProperty("id").GetGuid();
        Assert.Equal($"{id}", (await TrailAsync(shop, refill, commands: 1)).GetProperty("cause").GetString());
        Assert.Empty((await shop.GetAsync($"api/commands/{Guid.NewGuid()}")).GetProperty("commands").EnumerateArray());
        Assert.Empty((await shop.GetAsync($"api/commands/{Guid.NewGuid()}?at=0@999999")).GetProperty("commands").EnumerateArray());
        Assert.Equal(System.Net.HttpStatusCode.BadRequest, (await shop.Client.GetAsync($"api/commands/{id}?at=9@1")).StatusCode);
    }

    [Fact]
    public async Task Transaction_is_shown_with_the_events_of_all_its_aggregates()
    {
        await using var shop = await RunningShop.StartAsync(partitions: 16);
        var (items, id) = (new[] { "ink", "paper" }, Guid.NewGuid());
        foreach (var item in items)
            await shop.SendAsync(new Order(item, 5));
        await shop.Book.SendAsync(new Move(items[0], items[1], 3), new CommandId(id));

        await Wait.UntilAsync(
            async () => (await shop.GetAsync($"api/commands/{id}")).GetProperty("commands") is var found && found.GetArrayLength() == 1
            && found[0].GetProperty("events").GetArrayLength() == 2, "both events");
    }

    /// <summary>The names on all pages of a search, sorted. A page may end early when the machine is busy.</summary>
    private static async Task<IEnumerable<string?>> FoundAsync(RunningShop shop, string text)
    {
        var (found, next) = (new List<string?>(), "");
        for (var pages = 0; next is not null && pages < 50; pages++)
        {
            var page = await shop.GetAsync($"api/streams?search={Uri.EscapeDataString(text)}{(next.Length > 0 ? $"&from={next}" : "")}");
            found.AddRange(page.GetProperty("streams").EnumerateArray().Select(stream => stream.GetProperty("stream").GetString()));
            next = page.GetProperty("next").GetString();
        }
        Assert.Null(next);
        return found.Order(StringComparer.Ordinal);
    }

    /// <summary>Asks until the trail has a number of commands. Each search has a time limit, so a later one may find less.</summary>
    private static async Task<JsonElement> TrailAsync(RunningShop shop, Guid id, int commands)
    {
        var trail = default(JsonElement);
        await Wait.UntilAsync(
            async () => (trail = await shop.GetAsync($"api/commands/{id}")).GetProperty("commands").GetArrayLength() == commands,
            $"the trail has {commands} commands");
        return trail;
    }
}
