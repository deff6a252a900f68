using System.Net;
using Daybook.Cli.Nodes;
using Daybook.Cli.Tests;
using Daybook.Servers.Debian;
using Daybook.Servers.Leaks;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests.Deletions;

/// <summary>An operator deletes aggregates with the tool and on the page.</summary>
[Integration]
public sealed class DeleteActionTests(SharedBrowser shared) : IClassFixture<SharedBrowser>
{
    private const string Card = "4111111111111111";

    [Fact]
    public async Task Tool_deletes_a_tenants_aggregates_in_one_pass_after_its_dry_run()
    {
        await using var shop = await StartAsync();
        await shop.Book.ForTenant("north").SendAsync(new ChargeCard("ann", "inn", "5500005555555559", 1), new CommandId(Guid.NewGuid()));

        var (_, dryRun) = await DeleteAsync(shop, "ada", "payer/ann", "--tenant", "north", "--dry-run");
        var (code, output) = await DeleteAsync(shop, "ada", "payer/ann", "merchant/inn", "--tenant", "north", "--yes");

        Assert.Contains("Stays: merchant/inn keeps its copies of the events of payer/ann: 1.", dryRun, StringComparison.Ordinal);
        Assert.True(code == 0, output);
        Assert.Empty(new LeakSearch("5500005555555559").InFolder(shop.Folder).Places);
        Assert.NotNull((await shop.Book.ReadAsync<Payer>("ann")).State);
        Assert.Collection(await shop.ActionsAsync(),
            action => Assert.Matches("(?s)delete-aggregates.*payer/@tenant:north/ann", action),
            action => Assert.Matches("(?s)delete-aggregates.*merchant/@tenant:north/inn", action));
    }

    [Fact]
    public async Task Tool_changes_nothing_without_confirmation_a_right_or_the_right_name()
    {
        await using var shop = await StartAsync();
        Confirmation.Answer.Value = () => "no";

        Assert.Contains("was not confirmed", await FailAsync("ada", "payer/ann"), StringComparison.Ordinal);
        Assert.Contains("does not allow this", await FailAsync("bob", "payer/ann", "--yes"), StringComparison.Ordinal);
        Assert.Contains("'payer/an' has no events", await FailAsync("ada", "payer/ann", "payer/an", "--yes"), StringComparison.Ordinal);
        foreach (var body in (string[])["{}", """{"streams":[]}""", """{"streams":[null]}""", """{"streams":[""]}"""])
            Assert.Equal(HttpStatusCode.BadRequest, (await shop.ActAsync("delete-aggregates", body)).StatusCode);

        Assert.NotNull((await shop.Book.ReadAsync<Payer>("ann")).State);
        Assert.Empty(await shop.ActionsAsync());

        async Task<string> FailAsync(string user, params string[] words)
        {
            var (code, output) = await DeleteAsync(shop, user, words);
            Assert.Equal(2, code);
            return output;
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Page_deletes_after_a_dry_run_and_only_for_an_operator()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await StartAsync();
        var address = new Uri(shop.Address, "#/streams/payer%2Fann");
        var visitor = await browser.OpenAsync(address, user: "bob");
        await Expect(visitor.Locator(".events")).ToContainTextAsync(Card);
        await Expect(visitor.GetByRole(AriaRole.Button, new() { Name = "Delete…" })).ToHaveCountAsync(0);
        await visitor.CloseAsync();
        var page = await browser.OpenAsync(address, user: "ada");

        await page.GetByRole(AriaRole.Button, new() { Name = "Delete…" }).ClickAsync();
        var dialog = page.GetByRole(AriaRole.Dialog);
        var delete = dialog.GetByRole(AriaRole.Button, new() { Name = "Delete for good" });
        await Expect(delete).ToBeDisabledAsync();
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Dry run" }).ClickAsync();
        await Expect(dialog.Locator("pre")).ToContainTextAsync("merchant/inn keeps its copies");
        Assert.NotNull((await shop.Book.ReadAsync<Payer>("ann")).State);
        await delete.ClickAsync();
        await Expect(dialog.GetByRole(AriaRole.Status)).ToContainTextAsync("The deletion is complete", new() { Timeout = 60_000 });
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Close" }).ClickAsync();

        await Expect(page.Locator(".lead")).ToContainTextAsync("payer/ann was deleted on");
        await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Delete…" })).ToHaveCountAsync(0);
        Assert.Null((await shop.Book.ReadAsync<Payer>("ann")).State);
        Assert.Empty(browser.Complaints);
    }

    private static Task<(int Code, string Output)> DeleteAsync(RunningShop shop, string user, params string[] words) =>
        InProcessTool.ToolAsync(["aggregates", "delete", .. words, "--book", $"{shop.Address}", "--token", user]);

    private static async Task<RunningShop> StartAsync()
    {
        var shop = await RunningShop.StartWithOperatorAsync(book => book.AddHandlers(typeof(CardHandlers)).AddTimers(), partitions: 2);
        await shop.SendAsync(new ChargeCard("ann", "inn", Card, 1));
        return shop;
    }
}
