using System.Net;
using System.Text.Json;
using Daybook.Cli.Nodes;
using Daybook.Cli.Tests;
using Daybook.Embedded;
using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests.Pauses;

/// <summary>An operator pauses, rewinds and resumes consumers with the tool and on the page.</summary>
[Integration]
public sealed class PauseActionTests(SharedBrowser shared) : IClassFixture<SharedBrowser>
{
    private const string Always = "2000-01-01T00:00:00Z";

    private readonly Mailbox _mailbox = new();

    [Fact]
    public async Task Tool_pauses_lists_and_resumes_a_projection()
    {
        await using var shop = await StartAsync();

        await ExpectAsync(shop, 0, "'levels' is paused", "projections pause levels --reason migration");
        await shop.SendAsync(new Order("ink", 100));

        await ExpectAsync(shop, 0, "migration", "pauses");
        await ExpectAsync(shop, 0, "To let it continue: daybook projections resume levels", "projections status");
        Assert.Contains("\"Pieces\": 3", await ExpectAsync(shop, 0, "The projection is paused", "documents show levels stock/ink"),
            StringComparison.Ordinal);
        await ExpectAsync(shop, 0, "'levels' is resumed", "projections resume levels");
        await shop.Book.WaitUntilSettledAsync();
        await ExpectAsync(shop, 0, "\"Pieces\": 103", "documents show levels stock/ink");
        await ExpectAsync(shop, 0, "Nothing is paused", "pauses");
        Assert.Equal(["ada resume levels", "ada pause levels"], await ActionsAsync(shop));
    }

    [Fact]
    public async Task Lines_of_the_manual_repeat_the_counted_events()
    {
        await using var shop = await StartAsync();
        var lines = Documentation.DocumentedLines.In(Checkout.Read("docs", "operate", "operating.md"))
            .Where(Documentation.DocumentedLines.ChangesPause).ToList();
        Assert.NotEmpty(lines);
        Confirmation.Answer.Value = () => "rewind";

        foreach (var line in lines.Select(each => each.Replace("2026-12-22", "2000-01-01", StringComparison.Ordinal)))
            await ExpectAsync(shop, 0, "", line["daybook ".Length..].Split(" --book")[0]);

        await Wait.UntilAsync(() => _mailbox.Count == 6, "the events are repeated");
        Assert.Equal(["ada resume reaction:mail", "ada rewind reaction:mail", "ada pause reaction:mail"], await ActionsAsync(shop));
        Assert.Equal(3, JsonElement.Parse((await shop.ActionsAsync())[1]).GetProperty("events").GetInt32());
    }

    [Fact]
    public async Task Tool_rewinds_to_a_position_and_refuses_a_count_that_has_changed()
    {
        await using var shop = await StartAsync();
        var last = ((Outcome.Accepted)await shop.SendAsync(new Order("ink", 1))).Position;
        await shop.Book.WaitUntilSettledAsync();
        await ExpectAsync(shop, 0, "would get 4 events again", $"reactions rewind mail --since {Always} --dry-run");
        await ExpectAsync(shop, 2, "is not paused", $"reactions rewind mail --since {Always} --yes");
        await ExpectAsync(shop, 0, "", "reactions pause mail");
        await Wait.UntilAsync(
            async () => (await ExpectAsync(shop, 0, "", "reactions list")).Contains("Paused", StringComparison.Ordinal), "it was paused");

        await ExpectAsync(shop, 0, "it gets 1 event again", $"reactions rewind mail --position {last} --yes");

        using var stale = await shop.ActAsync("rewind", $$"""{"reaction":"mail","since":"{{Always}}","events":3}""");
        Assert.Contains("would now repeat 4 events, not 3", await stale.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        await ExpectAsync(shop, 0, "", "reactions resume reaction:mail");
        await shop.Book.WaitUntilSettledAsync();
        Assert.Equal(5, _mailbox.Count);
        Assert.Equal(3, (await shop.ActionsAsync()).Length);
    }

    [Fact]
    public async Task Nothing_is_rewound_without_confirmation_a_right_or_a_valid_start()
    {
        await using var shop = await StartAsync();
        await shop.Book.Admin.PauseConsumerAsync("reaction:mail");
        Confirmation.Answer.Value = () => "no";

        await ExpectAsync(shop, 2, "was not confirmed", $"reactions rewind mail --since {Always}");
        await ExpectAsync(shop, 2, "IrreversibleActionPolicy", $"reactions rewind mail --since {Always} --yes", "bob");
        await ExpectAsync(shop, 2, "either --since or --position", $"reactions rewind mail --since {Always} --position 0@0 --yes");
        await ExpectAsync(shop, 2, "is not a position", "reactions rewind mail --position 57 --yes");
        await ExpectAsync(shop, 2, "'reaction:levels'", $"reactions rewind levels --since {Always} --yes");
        await ExpectAsync(shop, 2, "Shorten it", $"reactions pause refill --reason {new string('r', 201)}");
        string[] bodies =
        [
            "{}", """{"reaction":"mail","events":3}""", $$"""{"reaction":"mail","since":"{{Always}}"}""",
            """{"reaction":"mail","since":"03/04/2000","events":3}""", """{"reaction":"mail","position":"9@0","events":3}""",
            $$"""{"reaction":"refill","since":"{{Always}}","events":0}""",
        ];
        foreach (var body in bodies)
            Assert.Equal((body, HttpStatusCode.BadRequest), (body, (await shop.ActAsync("rewind", body)).StatusCode));
        Assert.Equal(HttpStatusCode.BadRequest, (await shop.ActAsync("pause-consumer", "{}")).StatusCode);

        Assert.Empty(await shop.ActionsAsync());
        Assert.Equal(3, (await shop.Book.Admin.PreviewRewindAsync("mail", DateTimeOffset.UnixEpoch)).Events);
    }

    [Fact]
    public async Task Request_in_a_tenants_scope_cannot_act_on_consumers()
    {
        await using var shop = await StartAsync();
        await shop.Book.Admin.PauseConsumerAsync("reaction:mail");

        foreach (var line in new[] { "projections pause levels", "reactions resume mail", $"reactions rewind mail --since {Always} --yes" })
            await ExpectAsync($"{new Uri(shop.Address, "/north")}", 2, "affects all tenants", line);

        Assert.Equal("reaction:mail", Assert.Single(await shop.Book.Admin.ListPausedConsumersAsync()).Name);
        Assert.Empty(await shop.ActionsAsync());
    }

    [Fact]
    public async Task Reaction_that_is_paused_in_a_closed_folder_does_not_start()
    {
        await using var closed = await StartAsync();
        await closed.CloseAsync();

        await ExpectAsync(closed.Folder, 2, "Its reactions and outlets are: 'reaction:mail', 'reaction:refill'", "reactions pause mial");
        await ExpectAsync(closed.Folder, 2, "timers depend on it", "projections pause daybook_timers");
        await ExpectAsync(closed.Folder, 2, "No projection 'levels' is paused", "projections resume levels");
        await ExpectAsync(closed.Folder, 0, "was not checked", "projections pause levels");
        await ExpectAsync(closed.Folder, 0, "", "reactions pause mail --reason template");
        await ExpectAsync(closed.Folder, 0, "", "projections resume levels");
        await ExpectAsync(closed.Folder, 0, "'reaction:mail' is paused", "reactions list");
        await ExpectAsync(closed.Folder, 0, "\"reason\": \"template\"", "pauses --json");
        await ExpectAsync(closed.Folder, 2, "needs a running node", $"reactions rewind mail --since {Always} --yes");

        await using var shop = await StartAsync(book => book.UseEmbedded(closed.Folder));
        Assert.Equal(3, _mailbox.Count);
        await ExpectAsync(shop, 0, "", "reactions resume mail");
        await Wait.UntilAsync(() => _mailbox.Count == 6, "the reaction continues");
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Store_of_a_running_book_takes_a_resumption_but_no_pause()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var shop = await StartAsync(
            book => book.UsePostgres(server.ConnectionString, options => options with { RequiresFsync = false }));
        var store = $"postgres://postgres@127.0.0.1:{server.Port}/postgres?requires_fsync=false";

        await ExpectAsync(store, 2, "Pause it through a running node", "reactions pause mail");
        await ExpectAsync(store, 0, "Nothing is paused", "pauses");
        await ExpectAsync(shop, 0, "", "reactions pause mail");
        await shop.SendAsync(new Order("ink", 1));
        await ExpectAsync(store, 0, "", "reactions resume mail");
        await Wait.UntilAsync(() => _mailbox.Count == 4, "the reaction continues");

        await shop.CloseAsync();
        await ExpectAsync(store, 0, "'levels' is paused", "projections pause levels");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Page_pauses_rewinds_after_a_dry_run_and_resumes()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await StartAsync();
        var page = await browser.OpenAsync(shop.Address, user: "ada", zone: "Asia/Tokyo");
        var dialog = page.GetByRole(AriaRole.Dialog);
        var paused = page.Locator(".troubles li");

        await Button(page.Locator("main"), "Pause mail").ClickAsync();
        await dialog.GetByLabel("Reason").FillAsync("Wrong template");
        await Button(dialog, "Pause").ClickAsync();
        await Expect(paused).ToContainTextAsync("Wrong template");
        await Expect(page.Locator("h1")).ToHaveTextAsync("1 thing needs attention");
        var visitor = await browser.OpenAsync(shop.Address);
        await Expect(visitor.Locator(".troubles li")).ToContainTextAsync("mail has been paused since");
        await Expect(visitor.Locator("main button:visible")).ToHaveCountAsync(0);
        await visitor.CloseAsync();

        await Button(paused, "Rewind…").ClickAsync();
        await Expect(Button(dialog, "Rewind")).ToBeDisabledAsync();
        await DryRunAsync("2999-01-01T09:00", "would get 0 events again");
        await DryRunAsync("2000-01-01T09:00", "would get 3 events again");
        await Button(dialog, "Rewind").ClickAsync();
        await Expect(dialog.GetByRole(AriaRole.Status)).ToContainTextAsync("is rewound");
        await Button(dialog, "Close").ClickAsync();
        Assert.Equal(3, _mailbox.Count);
        await Button(paused, "Resume").ClickAsync();
        await Button(dialog, "Resume").ClickAsync();

        await Expect(page.Locator("h1")).ToHaveTextAsync("All is well");
        await Wait.UntilAsync(() => _mailbox.Count == 6, "the events are repeated");
        Assert.Contains("2000-01-01T00:00:00+00:00", (await shop.ActionsAsync())[1], StringComparison.Ordinal);
        await Button(page.Locator("main"), "Pause levels").ClickAsync();
        await Button(dialog, "Pause").ClickAsync();
        await Expect(paused.GetByRole(AriaRole.Button)).ToHaveTextAsync(["Resume"]);
        Assert.Empty(browser.Complaints);

        async Task DryRunAsync(string time, string expected)
        {
            await dialog.GetByLabel("From a time").FillAsync(time);
            await Expect(Button(dialog, "Rewind")).ToBeDisabledAsync();
            await Button(dialog, "Dry run").ClickAsync();
            await Expect(dialog.GetByRole(AriaRole.Status)).ToContainTextAsync(expected);
        }

        static ILocator Button(ILocator within, string name) => within.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });
    }

    private static async Task<IEnumerable<string>> ActionsAsync(RunningShop shop) => (await shop.ActionsAsync())
        .Select(text => JsonElement.Parse(text))
        .Select(action => $"{action.GetProperty("user")} {action.GetProperty("action")} {action.GetProperty("projection")}");

    private static Task<string> ExpectAsync(RunningShop shop, int expectedCode, string expectedText, string line, string user = "ada") =>
        ExpectAsync($"{shop.Address}", expectedCode, expectedText, line, user);

    private static async Task<string> ExpectAsync(string book, int expectedCode, string expectedText, string line, string user = "ada")
    {
        var (code, output) = await InProcessTool.ToolAsync([.. line.Split(' '), "--book", book, "--token", user]);
        Assert.True(code == expectedCode && output.Contains(expectedText, StringComparison.Ordinal), $"{line}: {code}: {output}");
        return output;
    }

    /// <summary>Sends three orders. Every user may act, but only ada may rewind.</summary>
    private async Task<RunningShop> StartAsync(Action<DaybookBuilder>? store = null)
    {
        var shop = await RunningShop.StartAsync(host =>
        {
            Users.Add(host);
            host.Services.AddSingleton(_mailbox);
        }, app =>
        {
            IrreversibleActionTests.Map(app);
            Users.MapInTenant(app, "/north", "north");
        }, partitions: 2, book => book.AddReaction<Mail>().AddTimers(), store: store);
        for (var i = 0; i < 3; i++)
            await shop.SendAsync(new Order("ink", 1));
        await shop.Book.WaitUntilSettledAsync();
        return shop;
    }

    public sealed class Mailbox
    {
        private int _count;

        public int Count => Volatile.Read(ref _count);

        public void Add() => Interlocked.Increment(ref _count);
    }

    [Reaction("mail")]
    public sealed class Mail(Mailbox mailbox) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Ordered;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            mailbox.Add();
            return default;
        }
    }
}
