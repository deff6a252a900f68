using Daybook.Servers.Debian;
using Microsoft.Playwright;

namespace Daybook.Dashboard.Tests;

/// <summary>Debian's Chromium, and what its console has complained about.</summary>
internal sealed class Browser : IAsyncDisposable
{
    private static readonly string[] s_switches =
    [
        "--no-sandbox", "--disable-gpu", "--disable-background-networking", "--disable-component-update", "--disable-sync",
        "--no-first-run",
    ];

    private readonly IPlaywright _playwright;
    private readonly IBrowser _browser;

    private Browser(IPlaywright playwright, IBrowser browser) => (_playwright, _browser) = (playwright, browser);

    /// <summary>Errors of scripts and refusals of the content security policy.</summary>
    public List<string> Complaints { get; } = [];

    /// <summary>What the pages have asked for.</summary>
    public List<Uri> Requests { get; } = [];

    /// <exception cref="MissingToolException">It is not on this machine and cannot be installed.</exception>
    public static async Task<Browser> StartAsync()
    {
        await DebianTool.RequireAsync("chromium", "chromium");
        Assertions.SetDefaultExpectTimeout(60_000);
        var playwright = await Playwright.CreateAsync();
        return new Browser(playwright,
            await playwright.Chromium.LaunchAsync(
                new() { ExecutablePath = DebianTool.Find("chromium"), Args = s_switches, Timeout = 60_000 }));
    }

    public async Task<IPage> OpenAsync(
        Uri address, int width = 1280, ColorScheme scheme = ColorScheme.Light, string? user = null, string? zone = null)
    {
        var page = await _browser.NewPageAsync(new()
        {
            ViewportSize = new() { Width = width, Height = 900 }, ColorScheme = scheme, TimezoneId = zone,
            ExtraHTTPHeaders = user is null ? null : new Dictionary<string, string> { [Users.Header] = user },
        });
        page.SetDefaultTimeout(60_000);
        page.PageError += (_, error) => Complaints.Add(error);
        page.Console += (_, message) => Complaints.AddRange(message.Type == "error" ? [message.Text] : Array.Empty<string>());
        page.Request += (_, request) => Requests.Add(new Uri(request.Url));
        await page.GotoAsync(address.ToString());
        return page;
    }

    /// <summary>Closes all pages, and forgets what they did.</summary>
    public async Task ResetAsync()
    {
        foreach (var context in _browser.Contexts.ToArray())
            await context.CloseAsync();
        Complaints.Clear();
        Requests.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await _browser.DisposeAsync();
        _playwright.Dispose();
    }
}
