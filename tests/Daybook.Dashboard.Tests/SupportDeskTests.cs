using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Dashboard.Tests;

/// <summary>Finding out why a command was rejected, over HTTP and with the tool.</summary>
public sealed class SupportDeskTests
{
    [Theory]
    [InlineData("/daybook", "amy", "amy")]
    [InlineData("/daybook", null, null)]
    [InlineData("/plain", "amy", null)]
    public async Task Gateway_records_only_the_authenticated_user_and_only_with_its_option(string gateway, string? user, string? recorded)
    {
        await using var shop = await SupportDesk.StartAsync();
        (string, string)[] headers = [("daybook.user", "boss"), ("User", "boss"), .. user is null ? [] : new[] { (Users.Header, user) }];
        var (accepted, rejected) = (Guid.NewGuid(), Guid.NewGuid());

        Assert.Equal(HttpStatusCode.OK, await shop.PostAsync(new Order("ink", 1), $"{accepted}", gateway, headers));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, await shop.PostAsync(new Take("ink", 5), $"{rejected}", gateway, headers));

        Assert.Equal($"accepted|Order|[\"stock/ink\"]|{recorded}", Facts(await shop.GetAsync($"api/outcomes/{accepted}")));
        Assert.Equal($"rejected|Take|[\"stock/ink\"]|{recorded}", Facts(await shop.GetAsync($"api/outcomes/{rejected}")));
        using var outside = shop.Book.LeaveTenant();
        var stored = await shop.Book.Streams.ReadAsync(new StreamId("stock/ink")).SingleAsync();
        Assert.Equal(recorded, stored.Metadata.Headers?.GetValueOrDefault("daybook.user"));
    }

    [Theory]
    [InlineData("/daybook")]
    [InlineData(SupportDesk.Scoped)]
    public async Task Text_key_is_found_only_with_its_user_and_tenant(string gateway)
    {
        await using var shop = await SupportDesk.StartAsync();
        await shop.PostAsync(new Take("ink", 5), "pay 42/a", gateway, (Users.Header, "amy"), ("X-Tenant-Id", "north"));

        foreach (var (sender, count) in new[] { ("user=amy&tenant=north", 1), ("user=amy&tenant=south", 0), ("user=&tenant=north", 0) })
            Assert.Equal(count, (await shop.GetAsync($"api/keys?key=pay%2042/a&{sender}")).GetProperty("commands").GetArrayLength());
    }

    [Fact]
    public async Task Tool_explains_a_correlation_from_a_node_and_from_the_folder()
    {
        await using var shop = await SupportDesk.StartAsync();
        await shop.ReserveAsync("north");
        await shop.ReserveAsync("south");

        await ExpectAsync($"{shop.Address}", "Reserve", "Move");
        await shop.CloseAsync();
        await ExpectAsync(shop.Folder, "Command", "Command"); // the types of accepted commands are known only to the application

        static async Task ExpectAsync(string book, string reserve, string move)
        {
            var (code, timeline) = await ToolAsync("timeline", SupportDesk.Correlation, "--tenant", "north", "--book", book);
            Assert.Equal(0, code);
            Assert.Matches($@"^\S+ \S+  {reserve} \S+, sent by amy, tenant north\s+- shop.reserved.v1 on stock/@tenant:north/ink, " +
                @"version 2\s+- timer 'collect' set for ", timeline);
            Assert.Matches($@"Z    {move} \S+, sent by a reaction.*\s+- shop.taken.v1 on \S+/depot.*\s+- shop.ordered.v1 on \S+/ink" +
                @"[\s\S]*Z    Move \S+, sent by a reaction.*\s+- rejected: sold-out; aggregates: \S+/depot, \S+/ink", timeline);
            Assert.Matches(@"Z    Collect \S+, sent by the timer 'collect'.*\s+- rejected: closed \(The shop is closed.\)", timeline);
            Assert.DoesNotContain("south", timeline, StringComparison.Ordinal);
            var both = await ToolAsync("timeline", SupportDesk.Correlation, "--all", "--json", "--book", book);
            Assert.Equal(8, JsonElement.Parse(both.Output).GetArrayLength());

            var rejections = await ToolAsync("rejections", "stock/ink", "--tenant", "north", "--json", "--book", book);
            Assert.Equal(["Collect", "Move"],
                JsonElement.Parse(rejections.Output).EnumerateArray().Select(each => each.GetProperty("type").GetString()).Order());
            var latest = await ToolAsync("rejections", "stock/ink", "--tenant", "north", "--limit", "1", "--book", book);
            Assert.Contains("There may be older ones", latest.Output, StringComparison.Ordinal);

            var outcome = await ToolAsync("outcome", "reserve/1", "--user", "amy", "--tenant", "north", "--book", book);
            Assert.Matches(
                @"time +20.*\s+command .*\s+aggregates +stock/@tenant:north/ink\s+user +amy\s+tenant +north\s+correlation +cart/7",
                outcome.Output);
        }
    }

    [Theory]
    [InlineData(1, "pass --tenant", "rejections stock/pen")]
    [InlineData(2, "The limit must be from 1", "rejections stock/pen --limit 0")]
    [InlineData(2, "A tenant's name must have", "rejections stock/pen --tenant a/b")]
    [InlineData(2, "must be named CATEGORY/KEY", "rejections pen --tenant north")]
    [InlineData(1, "No commands found with the correlation id 'none'", "timeline none")]
    public async Task Wrong_name_gets_a_clear_message(int expected, string message, string line)
    {
        await using var shop = await RunningShop.StartAsync();
        var (code, output) = await ToolAsync([.. line.Split(' '), "--book", $"{shop.Address}"]);
        Assert.Equal(expected, code);
        Assert.Contains(message, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Personal_detail_is_opened_for_the_application_until_it_is_forgotten_and_never_in_operators_lists()
    {
        await using var shop = await SupportDesk.StartAsync();
        using var outside = shop.Book.LeaveTenant();
        var command = new RejectedCommandTests.Subscribe("17", "ann@example.org");
        await shop.SendAsync(command);
        await shop.Book.SendAsync(command, new CommandId(Guid.NewGuid()), new CommandOptions { CorrelationId = "c" });

        Assert.Equal("The address is ann@example.org.", await DetailAsync());
        foreach (var address in new[] { "api/rejections?stream=reader/17", "api/timeline?correlation=c" })
        {
            var listed = Assert.Single((await shop.GetAsync(address)).GetProperty("commands").EnumerateArray());
            Assert.Equal((true, false), (listed.GetProperty("hasPersonalDetail").GetBoolean(), listed.TryGetProperty("detail", out _)));
        }
        await shop.Services.GetRequiredService<IPersonalData>().ForgetAsync(new StreamId("reader/17"));
        Assert.Null(await DetailAsync());

        async Task<string?> DetailAsync() =>
            ((Outcome.Rejected)Assert.Single((await shop.Book.RejectionsOfAsync(new StreamId("reader/17"))).Commands).Outcome).Detail;
    }

    [Fact]
    public async Task Timeline_that_stops_at_its_limit_says_so()
    {
        await using var shop = await RunningShop.StartAsync(partitions: 1);
        await SendAsync("first");
        await Task.WhenAll(Enumerable.Range(0, 5000).Select(_ => SendAsync("other")));

        foreach (var (records, expected) in new[] { (1, (0, true)), (100_000, (1, false)) })
        {
            var timeline = await shop.GetAsync($"api/timeline?correlation=first&records={records}");
            Assert.Equal(expected, (timeline.GetProperty("commands").GetArrayLength(), timeline.GetProperty("hasMore").GetBoolean()));
        }

        Task<Outcome> SendAsync(string correlation) =>
            shop.Book.SendAsync(new Take("ink", 1), new CommandId(Guid.NewGuid()), new() { CorrelationId = correlation }).AsTask();
    }

    private static string Facts(JsonElement outcome) => string.Join('|', ((string[])["outcome", "type", "aggregates", "user"])
        .Select(field => outcome.TryGetProperty(field, out var value) ? value.ToString() : ""));
}
