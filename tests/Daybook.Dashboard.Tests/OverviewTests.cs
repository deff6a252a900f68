using System.Net;
using System.Text.Json;

namespace Daybook.Dashboard.Tests;

/// <summary>What the page gets as data.</summary>
public sealed class OverviewTests
{
    [Fact]
    public async Task Overview_has_owner_head_projections_and_the_rate_of_commands()
    {
        await using var shop = await RunningShop.StartAsync();
        await shop.Client.GetStringAsync("api/overview"); // begins to measure

        await Wait.UntilAsync(async () =>
        {
            await shop.SendAsync(new Order("ink", 1));
            await shop.SendAsync(new Take("ink", 1000));
            var now = await shop.GetAsync("api/overview");
            return now.GetProperty("seconds").EnumerateArray()
                .Any(second => second[0].GetDouble() > 0 && second[1].GetDouble() > 0 && second[4].GetDouble() > 0)
                && now.GetProperty("commands").EnumerateArray().Any(IsRefusedTake);
        }, "a second with an accepted and a refused command");

        var seen = await shop.GetAsync("api/overview");
        Assert.Equal((4, 4),
            (seen.GetProperty("partitions").GetProperty("count").GetInt32(),
                seen.GetProperty("partitions").GetProperty("owned").GetInt32()));
        Assert.Equal(0, seen.GetProperty("troubleCount").GetInt32());
        Assert.Equal(["levels", "refill"],
            seen.GetProperty("projections").EnumerateArray().Select(projection => projection.GetProperty("name").GetString()));
        Assert.Contains($"{Environment.ProcessId}",
            Assert.Single(seen.GetProperty("processes").EnumerateArray()).GetProperty("name").GetString(), StringComparison.Ordinal);

        static bool IsRefusedTake(JsonElement command) => command.GetProperty("name").GetString() == "Take"
            && command.GetProperty("refused").GetDouble() > 0;
    }

    [Fact]
    public async Task List_of_partitions_has_the_rows_that_are_asked_for()
    {
        await using var shop = await RunningShop.StartAsync(partitions: 300);

        var page = await shop.GetAsync("api/partitions?from=250&count=20");

        Assert.Equal(300, page.GetProperty("count").GetInt32());
        Assert.Equal(Enumerable.Range(250, 20),
            page.GetProperty("rows").EnumerateArray().Select(row => row.GetProperty("partition").GetInt32()));
        Assert.All(page.GetProperty("rows").EnumerateArray(), row => Assert.Equal(1, row.GetProperty("epoch").GetInt64()));
        Assert.Empty((await shop.GetAsync("api/partitions?from=9999")).GetProperty("rows").EnumerateArray());
    }

    [Fact]
    public async Task Page_has_less_than_200_KB_and_asks_no_other_host()
    {
        await using var shop = await RunningShop.StartAsync();
        var bytes = 0;
        foreach (var name in Pages.PageAssets.Names.Select(name => $"assets/{name}").Append(""))
        {
            var answer = await shop.Client.GetAsync(name);
            var text = await answer.Content.ReadAsStringAsync();
            bytes += text.Length;
            Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
            Assert.Contains("default-src 'none'; script-src 'self'", answer.Headers.GetValues("Content-Security-Policy").Single(),
                StringComparison.Ordinal);
            if (name != "assets/dom.js") // its function 'when' adds the zone
                Assert.DoesNotMatch(@"DateTimeFormat|to(Locale)?(Date|Time)String|toLocaleString|get(UTC)?Hours", text);
            // the names of SVG's elements
            Assert.DoesNotMatch("https?://", text.Replace("http://www.w3.org/", "", StringComparison.Ordinal));
        }
        Assert.InRange(bytes, 10_000, 200_000);
        Assert.Equal(HttpStatusCode.NotFound, (await shop.Client.GetAsync("assets/other.js")).StatusCode);
    }

    [Fact]
    public async Task File_that_the_browser_has_is_not_sent_again()
    {
        await using var shop = await RunningShop.StartAsync();
        var first = await shop.Client.GetAsync("assets/dashboard.css");
        using var again = new HttpRequestMessage(HttpMethod.Get, "assets/dashboard.css");
        again.Headers.IfNoneMatch.Add(first.Headers.ETag!);

        Assert.Equal(HttpStatusCode.NotModified, (await shop.Client.SendAsync(again)).StatusCode);
    }

    [Fact]
    public async Task Address_without_a_slash_leads_to_the_page()
    {
        await using var shop = await RunningShop.StartAsync();
        var answer = await shop.Client.GetAsync(new Uri($"{shop.Address}".TrimEnd('/')));

        Assert.Equal(shop.Address, answer.RequestMessage!.RequestUri);
        Assert.Equal("text/html", answer.Content.Headers.ContentType!.MediaType);
    }

    [Fact]
    public void Host_without_a_book_is_refused()
    {
        var app = Microsoft.AspNetCore.Builder.WebApplication.CreateSlimBuilder().Build();
        var refusal = Assert.Throws<DaybookException>(() => app.MapDaybookDashboard());
        Assert.Contains("AddDaybook", refusal.Message, StringComparison.Ordinal);
    }
}
