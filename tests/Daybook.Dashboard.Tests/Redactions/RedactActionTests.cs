using System.CommandLine.Parsing;
using System.Net;
using System.Text;
using Daybook.Cli.Nodes;
using Daybook.Cli.Tests;
using Daybook.Dashboard.Tests.Documentation;
using Daybook.Servers.Debian;
using Daybook.Servers.Leaks;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests.Redactions;

/// <summary>An operator redacts an event with the tool and on the page.</summary>
[Integration]
public sealed class RedactActionTests(SharedBrowser shared) : IClassFixture<SharedBrowser>
{
    private const string Card = "4111111111111111";
    private const string Body = """{ "stream": "order/42", "versions": [3], "fields": [{ "path": "note" }], "reason": "PCI" }""";

    [Fact]
    public async Task Commands_of_the_runbook_remove_the_value()
    {
        await using var shop = await StartAsync();
        var lines = DocumentedLines.In(Checkout.Read("docs", "runbooks", DocumentedLines.Correcting)).ToList();

        foreach (var line in lines)
        {
            var words = CommandLineParser.SplitCommandLine(line).Skip(1).Select(word => word == "$NODE" ? $"{shop.Address}" : word);
            Confirmation.Answer.Value = () => "redact";
            var (code, output) = await InProcessTool.ToolAsync([.. words, "--token", "ada"]);
            Assert.True(code == 0, $"{line} ended with {code}: {output}");
        }

        Assert.Contains(lines, line => line.Contains("--dry-run", StringComparison.Ordinal));
        Assert.Empty(new LeakSearch(Card).InFolder(shop.Folder).Places);
        Assert.Contains("\"redact\"", Assert.Single(await shop.ActionsAsync()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tool_changes_nothing_without_confirmation_a_right_or_the_right_name()
    {
        await using var shop = await StartAsync();
        Confirmation.Answer.Value = () => "no";

        Assert.Contains("was not confirmed", await FailAsync("order/42", "note", "ada"), StringComparison.Ordinal);
        Assert.Contains("does not allow this", await FailAsync("order/42", "note", "bob", "--yes"), StringComparison.Ordinal);
        Assert.Contains("Its fields are: amount, note", await FailAsync("order/42", "nite", "ada", "--yes"), StringComparison.Ordinal);
        Assert.Contains("no event with version 3", await FailAsync("order/24", "note", "ada", "--yes"), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, (await shop.ActAsync("redact", Body, user: null)).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await shop.ActAsync("redact", Body, site: "cross-site")).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await shop.ActAsync("redact", """{ "stream": "order/42" }""")).StatusCode);

        Assert.Contains(Card, await BodyAsync(shop.Book), StringComparison.Ordinal);
        Assert.Empty(await shop.ActionsAsync());

        async Task<string> FailAsync(string stream, string field, string user, params string[] more)
        {
            var (code, output) = await InProcessTool.ToolAsync(
                ["redact", stream, "3", "--field", field, "--reason", "PCI", "--book", $"{shop.Address}", "--token", user, .. more]);
            Assert.Equal(2, code);
            return output;
        }
    }

    [Fact]
    public async Task Tool_takes_a_tenants_plain_key_and_new_values()
    {
        await using var shop = await StartAsync();
        await PayAsync(shop.Book.ForTenant("north"));

        var (code, output) = await InProcessTool.ToolAsync("redact", "order/42", "3", "--field", "note=a=b", "--field", "amount=5",
            "--tenant", "north", "--reason", "PCI", "--yes", "--book", $"{shop.Address}", "--token", "ada");

        Assert.True(code == 0, output);
        Assert.Equal("""{"amount":5,"note":"a=b"}""", await BodyAsync(shop.Book.ForTenant("north")));
        Assert.Contains(Card, await BodyAsync(shop.Book), StringComparison.Ordinal);
    }

    [Theory, InlineData(false, "Doubtful, changed only on request: The result"), InlineData(true, "Also changed: Results")]
    public async Task Tool_includes_doubtful_matches_on_request(bool includes, string expected)
    {
        await using var shop = await RunningShop.StartWithOperatorAsync(book => book.AddHandlers(typeof(CardHandlers)).AddTimers());
        await shop.SendAsync(new ChargeCard("ann", "inn", Card, 1));
        await shop.SendAsync(new ChargeCard("ann", "inn", $"{Card}123", 1));
        await shop.SendAsync(new ShowCard("ann"));

        var (_, output) = await InProcessTool.ToolAsync("redact", "payer/ann", "1", "--field", "card", "--reason", "PCI", "--dry-run",
            $"--include-doubtful={includes}", "--book", $"{shop.Address}", "--token", "ada");

        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.Equal(!includes, output.Contains("Doubtful", StringComparison.Ordinal));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Page_redacts_after_a_dry_run_and_only_for_an_operator()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await StartAsync();
        var address = new Uri(shop.Address, "#/streams/order%2F42/3");
        var visitor = await browser.OpenAsync(address, user: "bob");
        await Expect(visitor.Locator(".events .chosen pre")).ToContainTextAsync(Card);
        var page = await browser.OpenAsync(address, user: "ada");

        await page.Locator(".events .chosen").GetByRole(AriaRole.Button, new() { Name = "Redact" }).ClickAsync();
        var dialog = page.GetByRole(AriaRole.Dialog);
        var redact = dialog.GetByRole(AriaRole.Button, new() { Name = "Redact" });
        await dialog.GetByRole(AriaRole.Textbox, new() { Name = "Fields" }).FillAsync("note");
        await dialog.GetByRole(AriaRole.Textbox, new() { Name = "Reason" }).FillAsync("PCI");
        await Expect(redact).ToBeDisabledAsync();
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Dry run" }).ClickAsync();
        await Expect(dialog.Locator("pre")).ToContainTextAsync("order/42, version 3: /note");
        Assert.Contains(Card, await BodyAsync(shop.Book), StringComparison.Ordinal);
        await dialog.GetByLabel("Include doubtful matches").CheckAsync();
        await dialog.GetByRole(AriaRole.Checkbox, new() { Name = "Force" }).CheckAsync();
        await Expect(redact).ToBeDisabledAsync();
        var sent = await page.RunAndWaitForRequestAsync(
            () => dialog.GetByRole(AriaRole.Button, new() { Name = "Dry run" }).ClickAsync(), "**/actions/redact");
        Assert.Contains("\"includeDoubtful\":true", sent.PostData, StringComparison.Ordinal);
        Assert.Contains("\"force\":true", sent.PostData, StringComparison.Ordinal);
        await redact.ClickAsync();
        await Expect(dialog.GetByRole(AriaRole.Status)).ToContainTextAsync("The redaction is complete", new() { Timeout = 60_000 });
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Close" }).ClickAsync();

        await Expect(page.Locator(".events .chosen pre")).ToContainTextAsync("[redacted]");
        await Expect(visitor.GetByRole(AriaRole.Button, new() { Name = "Redact…" })).ToHaveCountAsync(0);
        Assert.Empty(browser.Complaints);
    }

    private static async Task<RunningShop> StartAsync()
    {
        var shop = await RunningShop.StartWithOperatorAsync(book => book.Ignore("shop.paid.v1"), partitions: 2);
        await PayAsync(shop.Book);
        return shop;
    }

    private static async Task PayAsync(IDaybook book)
    {
        EventData[] events = [.. new[] { "", "", $"paid with {Card}" }.Select(note =>
            new EventData("shop.paid.v1", Encoding.UTF8.GetBytes($$"""{"amount":30,"note":"{{note}}"}""")))];
        await book.Streams.AppendAsync(new StreamId("order/42"), ExpectedVersion.Any, events, new CommandId(Guid.NewGuid()));
    }

    private static async Task<string> BodyAsync(IDaybook book) =>
        Encoding.UTF8.GetString((await book.Streams.ReadAsync(new StreamId("order/42")).LastAsync()).Data.Span);
}
