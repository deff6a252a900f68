using System.Text.Json;
using System.Text.Json.Nodes;
using Daybook.Dashboard.Tests.Pauses;
using Daybook.Servers.Debian;
using Daybook.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests.Troubles;

/// <summary>What the pages say about failures, and what they no longer say after a removal.</summary>
[Integration]
public sealed partial class TroubleTests(SharedBrowser shared) : IClassFixture<SharedBrowser>
{
    private const string Address = "Larkspur-Lane-4711", Name = "Annabel Quill";

    [SkippableFact(typeof(MissingToolException))]
    public Task Redacted_value_leaves_open_pages() => Removed_value_leaves_the_warnings_and_an_open_page_of_dead_letters("redact");

    [SkippableTheory(typeof(MissingToolException)), InlineData("delete"), InlineData("forget"), Soak]
    public async Task Removed_value_leaves_the_warnings_and_an_open_page_of_dead_letters(string removal)
    {
        var browser = await shared.BlankAsync();
        await using var shop = await StartWithCourierAsync();
        await PostAsync(shop);
        var overview = await browser.OpenAsync(shop.Address);
        var letters = await browser.OpenAsync(new Uri(shop.Address, "#/dead-letters"));
        await Expect(overview.Locator(".failures")).ToContainTextAsync(Address);
        await Expect(letters.Locator(".cause")).ToContainTextAsync(Address);
        var parcel = new StreamId("parcel/p1");

        await (removal switch
        {
            "redact" => (Task)shop.Book.Admin.RedactAsync(new RedactionRequest(parcel, [1], [new("address")], "Ticket 7")).AsTask(),
            "delete" => shop.Book.Admin.DeleteAggregatesAsync([parcel]).AsTask(),
            _ => shop.Services.GetRequiredService<IPersonalData>().ForgetAsync(parcel).AsTask(),
        });

        foreach (var page in new[] { overview, letters })
            await page.WaitForFunctionAsync("value => !document.documentElement.outerHTML.includes(value)", Address);
        await Expect(letters.Locator(".cause")).ToHaveCountAsync(removal == "delete" ? 0 : 1);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Error_keeps_its_type_and_cause_and_Jobs_says_that_the_reaction_gave_up()
    {
        const string Error = $"TimeoutException: No label for {Address}. ---> IOException: The printer jammed at ***.";
        var browser = await shared.BlankAsync();
        using var log = new LogLines();
        await using var shop = await StartWithCourierAsync();
        shop.Services.GetRequiredService<ILoggerFactory>().AddProvider(log);

        await PostAsync(shop);

        Assert.Contains(log.Lines, line => Logs(line, "is retrying"));
        Assert.Contains(log.Lines, line => Logs(line, "dead-lettered"));
        Assert.DoesNotContain(log.Lines, line => line.Contains(Name, StringComparison.Ordinal));
        var page = await browser.OpenAsync(shop.Address);
        await Expect(page.Locator(".failures li", new() { HasText = "dead-lettered" })).ToContainTextAsync(Error);
        await page.GotoAsync(new Uri(shop.Address, "#/jobs").ToString());
        await Expect(page.Locator(".jobs tbody tr").First).ToContainTextAsync("Gave up: 1 dead letter. Last error: TimeoutException");
        await Expect(page.Locator("main")).Not.ToContainTextAsync("Recovered");
        await page.GetByRole(AriaRole.Link, new() { Name = "1 dead letter" }).ClickAsync();
        await Expect(page.Locator(".cause .why")).ToHaveTextAsync(Error);
        Assert.Empty(browser.Complaints);

        static bool Logs(string line, string what) =>
            line.Contains(what, StringComparison.Ordinal) && line.EndsWith(Error, StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Parked_ordered_projection_is_one_card_and_one_stuck_job_and_a_retry_tells_its_result()
    {
        const string Error = "InvalidOperationException: Seven is unlucky. ---> FormatException: The shelf is gone.";
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartWithOperatorAsync(book => book.AddProjection<OrderedLevels, OrderedLevel>(), 8);
        await shop.SendAsync(new Order("ink", 7));
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/jobs"), user: "ada");
        var dialog = page.GetByRole(AriaRole.Dialog);

        await Expect(page.Locator(".jobs tbody tr").First).ToContainTextAsync(Error);
        Assert.Matches(@"^1 of \d+ jobs is stuck\.$", await page.Locator("main .lead").TextContentAsync());
        await page.GotoAsync(shop.Address.ToString());
        await Expect(page.Locator("h1")).ToHaveTextAsync("1 thing needs attention");
        await Expect(page.Locator(".troubles li")).ToContainTextAsync(Error);
        await Expect(page.Locator(".troubles a")).ToHaveTextAsync("stock/ink · 1");

        await RetryAsync();
        await Expect(dialog.GetByRole(AriaRole.Status)).ToContainTextAsync("It failed again, and is parked: ");
        await Button(dialog, "Close").ClickAsync();
        shop.Superstition.IsHeld = false;
        await RetryAsync();
        await Expect(page.Locator("h1")).ToHaveTextAsync("All is well");
        await Expect(page.Locator("body")).Not.ToContainTextAsync("failed again");
        Assert.Empty(browser.Complaints);

        async Task RetryAsync()
        {
            await Button(page.Locator(".troubles"), "Retry").ClickAsync();
            await Button(dialog, "Retry").ClickAsync();
        }
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Overview_shows_a_job_that_is_stuck_in_another_process()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync();
        var seen = JsonNode.Parse(await shop.Client.GetStringAsync("api/overview"))!;
        seen["process"] = "a client";
        var page = await browser.OpenAsync(new Uri("about:blank"));
        await page.RouteAsync("**/api/overview", route => route.FulfillAsync(new() { ContentType = "application/json", Body = $"{seen}" }));
        await IBookHost.Of(shop.Book)!.Local!.Jobs
            .Start(new("upload") { StuckAfter = TimeSpan.Zero }, (_, _) => throw new IOException("Access denied.")).PausedAsync();

        await page.GotoAsync(shop.Address.ToString());

        await Expect(page.Locator(".troubles li")).ToContainTextAsync("job upload is stuck in process");
        await Expect(page.Locator("h1")).ToHaveTextAsync("1 thing needs attention");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Document_of_a_stale_projection_comes_with_a_warning()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartWithOperatorAsync(partitions: 1);
        await shop.SendAsync(new Order("ink", 5));
        await shop.Book.WaitUntilSettledAsync();
        Assert.False((await shop.GetAsync("api/document?projection=levels&key=stock/ink")).GetProperty("isStale").GetBoolean());
        var unlucky = ((Outcome.Accepted)await shop.SendAsync(new Order("ink", 13))).Position;
        await shop.SendAsync(new Order("pen", 1));
        await Wait.UntilAsync(async () => (await shop.GetAsync("api/overview")).GetProperty("halted").GetArrayLength() == 1, "it parks");

        var page = await browser.OpenAsync(new Uri(shop.Address, "#/documents/levels/stock%2Fink"));
        var warning = page.Locator("main p.bad");
        await Expect(page.Locator("pre.state")).ToContainTextAsync("\"Pieces\": 5");
        await Expect(warning).ToHaveTextAsync("The projection is parked and is 2 records behind, so documents may be outdated or missing.");
        await page.GotoAsync(new Uri(shop.Address, "#/documents/levels/stock%2Fpen").ToString());
        await Expect(warning).ToContainTextAsync("may be outdated or missing. levels has no document with this key.");

        await ActAsync(shop, "resume", $$"""{"projection":"levels","partition":0,"skip":{{unlucky.Offset}}}""");
        await shop.Book.WaitUntilSettledAsync();
        await page.ReloadAsync();
        await Expect(warning).ToContainTextAsync("has skipped 1 event");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Second_rewind_counts_what_the_reaction_gets_and_the_overview_shows_it_as_pending()
    {
        var browser = await shared.BlankAsync();
        var mailbox = new PauseActionTests.Mailbox();
        await using var shop = await StartWithMailAsync(mailbox);
        foreach (var number in Enumerable.Range(0, 15))
            await shop.SendAsync(new Order($"item{number}", 1));
        await shop.Book.WaitUntilSettledAsync();
        await shop.Book.Admin.PauseConsumerAsync("reaction:mail");
        await shop.SendAsync(new Order("new", 1));
        var page = await browser.OpenAsync(shop.Address, user: "ada");
        var card = page.Locator(".troubles li");
        var dialog = page.GetByRole(AriaRole.Dialog);

        foreach (var time in new[] { "2000-01-01T09:00", "2999-01-01T09:00" })
        {
            await Button(card, "Rewind…").ClickAsync();
            await dialog.GetByLabel("From a time").FillAsync(time);
            await Button(dialog, "Dry run").ClickAsync();
            await Expect(dialog.GetByRole(AriaRole.Status)).ToContainTextAsync("would get 15 events again");
            await Button(dialog, "Rewind").ClickAsync();
            await Expect(dialog.GetByRole(AriaRole.Status)).ToContainTextAsync("it gets 15 events again");
            await Button(dialog, "Close").ClickAsync();
            await Expect(card).ToContainTextAsync("A rewind is pending: it gets 15 events again");
        }
        await ActAsync(shop, "resume-consumer", """{"name":"reaction:mail"}""");
        await shop.Book.WaitUntilSettledAsync();

        Assert.Equal(15 + 15 + 1, mailbox.Count);
        await shop.Book.Admin.PauseConsumerAsync("reaction:mail");
        Assert.Equal(0, (await shop.GetAsync("api/rewinds")).GetArrayLength());
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Actions_name_their_streams_and_a_redactions_reason_until_its_data_is_deleted()
    {
        await using var shop = await StartWithCourierAsync();
        await shop.Book.ForTenant("north").SendAsync(new Post("p2", Address, Name), new CommandId(Guid.NewGuid()));
        await PostAsync(shop);

        await RemoveAsync("redact", """{"stream":"parcel/p1","versions":[1],"fields":[{"path":"address"}],"reason":"Ticket 7"}""");
        await RemoveAsync("redact",
            """{"stream":"parcel/p2","tenant":"north","versions":[1],"fields":[{"path":"address"}],"reason":"Ticket 8"}""");

        const string North = "parcel/@tenant:north/p2";
        Assert.Equal([$"redact {North} {North}: Ticket 8", "redact parcel/p1 Ticket 7"], await LinesAsync());
        Assert.DoesNotContain(Address, string.Concat(await shop.ActionsAsync()), StringComparison.Ordinal);
        await RemoveAsync("delete-aggregates", """{"streams":["parcel/p1"]}""");
        await shop.Book.Admin.DeleteTenantAsync("north");
        Assert.Equal(["delete-aggregates parcel/p1 ", "redact (deleted) (deleted)", "redact parcel/p1 "], await LinesAsync());

        async Task RemoveAsync(string action, string body)
        {
            await ActAsync(shop, action, body);
            await Wait.UntilAsync(async () => (await shop.GetAsync("api/removals")).GetArrayLength() == 0, "the removal has ended");
        }

        async Task<IEnumerable<string>> LinesAsync() =>
            from text in await shop.ActionsAsync()
            let action = JsonElement.Parse(text)
            let reason = action.TryGetProperty("reason", out var given) ? given.GetString() : ""
            select $"{action.GetProperty("action")} {action.GetProperty("stream")} {reason}";
    }

    private static ILocator Button(ILocator within, string name) => within.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private static async Task ActAsync(RunningShop shop, string action, string body)
    {
        using var response = await shop.ActAsync(action, body);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    private static async Task PostAsync(RunningShop shop)
    {
        Assert.IsType<Outcome.Accepted>(await shop.SendAsync(new Post("p1", Address, Name)));
        await shop.Book.WaitUntilSettledAsync();
    }

    private static Task<RunningShop> StartWithCourierAsync() =>
        RunningShop.StartWithOperatorAsync(book => book.AddHandlers(typeof(ParcelHandlers)).AddReaction<Courier>(), partitions: 2);

    private static Task<RunningShop> StartWithMailAsync(PauseActionTests.Mailbox mailbox) =>
        RunningShop.StartAsync(host =>
        {
            Users.Add(host);
            host.Services.AddSingleton(mailbox);
        }, app => app.MapDaybookDashboard(configure: options => options.ActionPolicy = Users.Operators),
        configure: book => book.AddReaction<PauseActionTests.Mail>());
}
