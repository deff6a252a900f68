using System.Net;
using System.Text.Json;

namespace Daybook.Dashboard.Tests;

/// <summary>What an operator may do, and what the book keeps of it.</summary>
public sealed class ActionTests
{
    [Fact]
    public async Task Parked_projection_is_shown_with_its_event_and_goes_on_after_a_retry()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync();
        await ParkAsync(shop);

        var halted = (await shop.GetAsync("api/overview")).GetProperty("halted")[0];
        Assert.Equal(("stock/ink", "shop.ordered.v1", 2), (
            halted.GetProperty("stream").GetString(), halted.GetProperty("type").GetString(), halted.GetProperty("version").GetInt32()));
        Assert.Contains("No shelf", halted.GetProperty("error").GetString(), StringComparison.Ordinal);

        shop.Superstition.IsHeld = false;
        Assert.Equal(HttpStatusCode.OK, (await ResumeAsync(shop, halted.GetProperty("partition").GetInt32())).StatusCode);

        await Wait.UntilAsync(async () => (await shop.GetAsync("api/overview")).GetProperty("troubleCount").GetInt32() == 0,
            "a book in which everything gets on");
        var action = Assert.Single(await shop.ActionsAsync());
        Assert.Contains("\"ada\"", action, StringComparison.Ordinal);
        Assert.Contains("\"retry\"", action, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Skipped_event_must_be_the_one_that_it_is_parked_at()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync();
        await ParkAsync(shop);
        var halted = (await shop.GetAsync("api/overview")).GetProperty("halted")[0];
        var (partition, offset) = (halted.GetProperty("partition").GetInt32(), halted.GetProperty("offset").GetInt64());

        Assert.Equal(HttpStatusCode.BadRequest, (await ResumeAsync(shop, partition, offset + 1)).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await ResumeAsync(shop, partition, offset)).StatusCode);

        await Wait.UntilAsync(
            async () => (await shop.GetAsync("api/overview")).GetProperty("projections")[0].GetProperty("skipped").GetInt32() == 1,
            "the skipped event");
    }

    [Theory]
    [InlineData("bob", "same-origin", HttpStatusCode.Forbidden)]
    [InlineData(null, "same-origin", HttpStatusCode.Unauthorized)]
    [InlineData("ada", "cross-site", HttpStatusCode.Forbidden)]
    [InlineData("ada", "same-site", HttpStatusCode.Forbidden)]
    [InlineData("ada", null, HttpStatusCode.Forbidden)]
    public async Task Only_the_page_in_the_hands_of_an_operator_may_act(string? user, string? site, HttpStatusCode expected)
    {
        await using var shop = await RunningShop.StartWithOperatorAsync();
        await ParkAsync(shop);

        Assert.Equal(expected, (await ResumeAsync(shop, 0, user: user, site: site)).StatusCode);
        Assert.Empty(await shop.ActionsAsync());
    }

    [Fact]
    public async Task Old_records_of_a_partition_are_deleted_and_its_states_stay()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync(book => book.Configure(options =>
            (options.LedgerBytes, options.MaxRecordBytes, options.RecoveryPointEvery, options.CommandWindow) = (1 << 20, 1 << 16, 1000,
                1000)), partitions: 1);
        var sent = 0;
        await Wait.UntilAsync(async () =>
        {
            await Task.WhenAll(Enumerable.Range(0, 5000).Select(_ => shop.SendAsync(new Order("paper", 1))));
            sent += 5000;
            return Ledgers(await PartitionAsync()).Length > 2;
        }, "several ledgers");

        await Wait.UntilAsync(async () =>
        {
            var answer = await shop.ActAsync("truncate", $$"""{"partition":0,"before":{{Ledgers(await PartitionAsync())[1]}}}""");
            Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
            return (await PartitionAsync()).GetProperty("start").GetInt64() > 0;
        }, "the first ledger is deleted");

        Assert.Contains("\"truncate\"", (await shop.ActionsAsync())[0], StringComparison.Ordinal);
        Assert.Equal(sent, (await shop.Book.ReadAsync<Stock>("paper")).State!.Pieces);

        async Task<JsonElement> PartitionAsync() => (await shop.GetAsync("api/partitions/0")).GetProperty("journal");

        static long[] Ledgers(JsonElement journal) =>
            [.. journal.GetProperty("ledgers").EnumerateArray().Select(ledger => ledger.GetProperty("first").GetInt64())];
    }

    [Fact]
    public async Task What_this_book_cannot_do_is_not_offered_and_refused_with_the_reason()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync();
        shop.Client.DefaultRequestHeaders.Add(Users.Header, "ada");

        Assert.Equal(
            [
                "resume", "truncate", "replay", "drop", "finalize", "redact", "suspend-tenant", "resume-tenant", "delete-tenant",
                "delete-aggregates", "pause-consumer", "resume-consumer", "rewind",
            ],
            (await shop.GetAsync("api/actions")).EnumerateArray().Select(action => action.GetString()));
        Assert.Contains("PostgreSQL", await RefusalAsync("rebuild", """{"projection":"levels"}"""), StringComparison.Ordinal);
        Assert.Contains("silos", await RefusalAsync("move", """{"partition":0,"process":"process 1"}"""), StringComparison.Ordinal);
        Assert.Contains("Nobody", await RefusalAsync("truncate", """{"partition":0,"Nobody":1}"""), StringComparison.Ordinal);

        async Task<string> RefusalAsync(string name, string json)
        {
            var answer = await shop.ActAsync(name, json, user: null);
            Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
            return await answer.Content.ReadAsStringAsync();
        }
    }

    [Fact]
    public async Task Nobody_may_act_without_a_policy()
    {
        await using var shop = await RunningShop.StartAsync(Users.Add);
        Assert.Equal(HttpStatusCode.NotFound, (await ResumeAsync(shop, 0)).StatusCode);
        Assert.Empty((await shop.GetAsync("api/actions")).EnumerateArray());
    }

    private static async Task ParkAsync(RunningShop shop)
    {
        await shop.SendAsync(new Order("ink", 5));
        await shop.SendAsync(new Order("ink", 13));
        await Wait.UntilAsync(async () => (await shop.GetAsync("api/overview")).GetProperty("troubleCount").GetInt32() == 1,
            "the parked projection");
    }

    private static Task<HttpResponseMessage> ResumeAsync(RunningShop shop, int partition, long? skip = null, string? user = "ada",
        string? site = "same-origin") =>
        shop.ActAsync("resume", $$"""{"projection":"levels","partition":{{partition}},"skip":{{skip?.ToString() ?? "null"}}}""", user,
            site);
}
