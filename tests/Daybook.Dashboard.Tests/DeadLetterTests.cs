using System.Net;
using System.Text.Json;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Daybook.Cli.Tests.InProcessTool;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

/// <summary>Dead letters in the tool and on the page.</summary>
[Integration]
public sealed class DeadLetterTests
{
    private const string Reason = "The carrier is closed.";

    [Fact]
    public async Task Tool_replays_each_stream_until_a_letter_fails_and_drops_the_rest()
    {
        await using var shop = await StartAsync(("ink", 2), ("ink", 1), ("pen", 1));
        string[] place = ["--book", shop.Address.GetLeftPart(UriPartial.Authority), "--token", "ada"];

        var listed = await ToolAsync(["dead-letters", "list", "ship", "--json", .. place]);
        Assert.Equal((1, "stock/ink 1 1, stock/ink 2 1, stock/pen 1 1"), (listed.Code, Describe(listed.Output)));

        var replayed = await ToolAsync(["dead-letters", "replay", "ship", "--json", .. place]);
        Assert.Equal((1, "stock/ink 1 2, stock/ink 2 1"), (replayed.Code, Describe(replayed.Output)));

        Assert.Equal(2, (await ToolAsync(["dead-letters", "drop", "ship", .. place])).Code);
        Assert.Equal(1, (await ToolAsync(["dead-letters", "drop", "ship", "stock/pen", .. place])).Code);
        var dropped = await ToolAsync(["dead-letters", "drop", "ship", "stock/ink", "2", .. place]);
        Assert.Equal((0, "Dropped 1 of 1 dead letters."), (dropped.Code, dropped.Output.Trim()));
        Assert.Contains("stock/ink@2", (await shop.ActionsAsync())[0], StringComparison.Ordinal);

        Assert.Equal(0, (await ToolAsync(["dead-letters", "drop", "ship", "--all", .. place])).Code);
        Assert.Equal(0, (await ToolAsync(["dead-letters", "list", .. place])).Code);
    }

    [Fact]
    public async Task Tool_lists_the_letters_of_a_closed_book()
    {
        await using var shop = await StartAsync(("ink", 1));
        await shop.CloseAsync();

        var (code, output) = await ToolAsync("dead-letters", "list", "--book", shop.Folder);

        Assert.Equal(1, code);
        Assert.Contains(Reason, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Misspelled_reaction_fails_in_the_tool_and_on_the_dashboard()
    {
        const string Message = "The reaction 'shop' does not exist; there are: 'refill', 'ship'.";
        await using var shop = await StartAsync(("ink", 0));
        string[] place = ["--book", shop.Address.GetLeftPart(UriPartial.Authority), "--token", "ada"];

        foreach (var line in new[] { "list shop", "replay shop", "drop shop --all", "drop reaction:shop stock/ink" })
        {
            var (code, output) = await ToolAsync(["dead-letters", .. line.Split(' '), .. place]);
            Assert.True(code == 2 && output.Contains(Message, StringComparison.Ordinal), $"{line}: {output}");
        }
        foreach (var action in new[] { "replay", "drop" })
        {
            using var response = await shop.ActAsync(action, """{"reaction":"shop","stream":"stock/ink","version":1}""", "ada");
            Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        }
        Assert.Equal(0, (await ToolAsync(["dead-letters", "replay", "ship", .. place])).Code);

        await shop.CloseAsync();
        Assert.Contains(Message, (await ToolAsync("dead-letters", "list", "shop", "--book", shop.Folder)).Output, StringComparison.Ordinal);
        Assert.Equal(0, (await ToolAsync("dead-letters", "list", "ship", "--book", shop.Folder)).Code);
    }

    [Theory]
    [InlineData("resume", """{"projection":"typo"}""")]
    [InlineData("resume", """{"projection":"typo","partition":0}""")]
    [InlineData("resume", """{"projection":"typo","partition":0,"skip":1}""")]
    [InlineData("accept", """{"projection":"typo"}""")]
    public async Task Action_on_a_misspelled_projection_fails(string action, string body)
    {
        await using var shop = await StartAsync();

        using var response = await shop.ActAsync(action, body, "ada");

        Assert.False(response.IsSuccessStatusCode);
        Assert.Contains("typo", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bob", """{"reaction":"ship","stream":"stock/ink","version":1}""", HttpStatusCode.Forbidden)]
    [InlineData("ada", """{"stream":"stock/ink","version":1}""", HttpStatusCode.BadRequest)]
    [InlineData("ada", """{"reaction":"ship","version":1}""", HttpStatusCode.BadRequest)]
    [InlineData("ada", """{"reaction":"ship","stream":"stock/ink","version":9}""", HttpStatusCode.BadRequest)]
    public async Task Replay_needs_an_operator_and_a_letter(string user, string body, HttpStatusCode expected)
    {
        await using var shop = await StartAsync(("ink", 1));

        using var response = await shop.ActAsync("replay", body, user);

        Assert.Equal(expected, response.StatusCode);
        Assert.Equal(1, Assert.Single(await shop.Services.GetRequiredService<IDeadLetters>().ListAsync()).Attempts);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Overview_leads_to_the_letters_which_are_replayed_and_dropped_on_the_page()
    {
        await using var browser = await Browser.StartAsync();
        await using var shop = await StartAsync(("ink", 1), ("pen", 5));
        var page = await browser.OpenAsync(shop.Address, user: "ada");

        await Expect(page.Locator("h1")).ToHaveTextAsync("1 thing needs attention");
        await page.GetByRole(AriaRole.Link, new() { Name = "2 dead letters" }).ClickAsync();
        await Expect(page.Locator(".troubles .why").First).ToHaveTextAsync($"InvalidOperationException: {Reason}");
        await ActAsync(page, "Replay");
        await Expect(page.Locator(".troubles a")).ToHaveTextAsync(["stock/pen · 1"]);
        await ActAsync(page, "Drop");

        await Expect(page.Locator(".lead")).ToHaveTextAsync("No dead letters.");
        Assert.Empty(browser.Complaints);
    }

    private static async Task ActAsync(IPage page, string action)
    {
        await page.Locator(".troubles li").GetByRole(AriaRole.Button, new() { Name = action }).First.ClickAsync();
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = action }).ClickAsync();
    }

    private static string Describe(string json) => string.Join(", ", JsonDocument.Parse(json).RootElement.EnumerateArray()
        .Select(letter => $"{letter.GetProperty("stream")} {letter.GetProperty("version")} {letter.GetProperty("attempts")}"));

    private static async Task<RunningShop> StartAsync(params (string Item, int Pieces)[] orders)
    {
        var shop = await RunningShop.StartWithOperatorAsync(book => book.AddReaction<Ship>());
        foreach (var (item, pieces) in orders)
        {
            var ordered = (Outcome.Accepted)await shop.SendAsync(new Order(item, pieces));
            await shop.Services.GetRequiredService<IProjections>().WaitForAsync("reaction:ship", ordered.Position);
        }
        return shop;
    }

    /// <summary>Fails one attempt for each piece.</summary>
    [Reaction("ship")]
    private sealed class Ship : IReaction
    {
        public RetryPolicy Retry { get; } = new() { Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Ordered;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            context.Attempt <= ((Ordered)context.Event).Pieces ? throw new InvalidOperationException(Reason) : default;
    }
}
