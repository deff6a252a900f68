using System.Net;
using Daybook.Servers.Debian;
using Microsoft.Playwright;
using static Daybook.Cli.Tests.InProcessTool;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests.Offboarding;

/// <summary>Tenants are suspended, resumed and deleted in the tool and on the page.</summary>
[Integration]
public sealed class TenantActionTests
{
    [Theory]
    [InlineData("bob", """{"tenant":"north"}""", HttpStatusCode.Forbidden)]
    [InlineData("ada", """{"tenant":"North"}""", HttpStatusCode.BadRequest)]
    [InlineData("ada", "{}", HttpStatusCode.BadRequest)]
    public async Task Action_needs_an_operator_and_a_tenant(string user, string body, HttpStatusCode expected)
    {
        await using var shop = await StartAsync();

        foreach (var action in (string[])["suspend-tenant", "resume-tenant", "delete-tenant"])
        {
            using var response = await shop.ActAsync(action, body, user);
            Assert.Equal(expected, response.StatusCode);
        }

        Assert.Equal("north Active, south Active", await StatesAsync(shop));
    }

    [Fact]
    public async Task Tool_deletes_only_with_confirmation_and_lists_a_closed_book()
    {
        await using var shop = await StartAsync();
        string[] node = ["--book", $"{shop.Address}", "--token", "ada"];

        await FailsAsync("--yes", ["tenants", "delete", "north", .. node]);
        await FailsAsync("no tenant 'nort'", ["tenants", "delete", "nort", "--yes", .. node]);
        Assert.Equal(0, (await ToolAsync(["tenants", "suspend", "north", .. node])).Code);
        Assert.Equal("north Suspended, south Active", await StatesAsync(shop));
        Assert.Equal(0, (await ToolAsync(["tenants", "resume", "north", .. node])).Code);
        Assert.Equal(0, (await ToolAsync(["tenants", "delete", "south", "--yes", .. node])).Code);
        Assert.Equal("north Active, south Deleted", await StatesAsync(shop));
        Assert.Contains("south", (await shop.ActionsAsync())[0], StringComparison.Ordinal);

        var running = await ToolAsync(["tenants", "list", "--json", .. node]);
        await shop.CloseAsync();
        Assert.Equal(running, await ToolAsync("tenants", "list", "--json", "--book", shop.Folder));

        static async Task FailsAsync(string expected, string[] words)
        {
            var (code, output) = await ToolAsync(words);
            Assert.True(code == 2 && output.Contains(expected, StringComparison.Ordinal), output);
        }
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Operator_suspends_resumes_and_deletes_on_the_page()
    {
        await using var browser = await Browser.StartAsync();
        await using var shop = await StartAsync();
        var page = await browser.OpenAsync(shop.Address, user: "ada");
        await page.GetByRole(AriaRole.Link, new() { Name = "Tenants" }).ClickAsync();
        var (north, dialog) = (page.Locator("li[aria-label=north]"), page.GetByRole(AriaRole.Dialog));

        foreach (var (action, state) in new[] { ("Suspend", "Suspended since"), ("Resume", "Active") })
        {
            await ClickAsync(north, action);
            await ClickAsync(dialog, action);
            await Expect(north).ToContainTextAsync(state);
        }
        await ClickAsync(north, "Delete");
        await dialog.GetByLabel("Name of the tenant").FillAsync("south");
        await ClickAsync(dialog, "Delete");
        await Expect(dialog).ToContainTextAsync("Nothing was deleted.");
        await dialog.GetByLabel("Name of the tenant").FillAsync("north");
        await ClickAsync(dialog, "Delete");

        await Expect(north).ToContainTextAsync("Deleted since");
        Assert.Equal("north Deleted, south Active", await StatesAsync(shop));
        var viewer = await browser.OpenAsync(new Uri(page.Url), user: "bob");
        await Expect(viewer.Locator("li[aria-label=south]")).ToContainTextAsync("Active");
        await Expect(viewer.Locator(".tenants button")).ToHaveCountAsync(0);
        Assert.Empty(browser.Complaints);

        static Task ClickAsync(ILocator within, string name) => within.GetByRole(AriaRole.Button, new() { Name = name }).ClickAsync();
    }

    private static async Task<string> StatesAsync(RunningShop shop) =>
        string.Join(", ", (await shop.Book.Admin.ListTenantsAsync()).Select(tenant => $"{tenant.Name} {tenant.State}"));

    private static async Task<RunningShop> StartAsync()
    {
        var shop = await RunningShop.StartWithOperatorAsync();
        foreach (var tenant in (string[])["north", "south"])
            await shop.Book.ForTenant(tenant).SendAsync(new Order("ink", 1), new CommandId(Guid.NewGuid()));
        return shop;
    }
}
