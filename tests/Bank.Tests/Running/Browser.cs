using Microsoft.Playwright;

namespace Bank.Tests.Running;

/// <summary>Debian's Chromium, started on first use and shared by the tests of a collection.</summary>
public sealed class Browser : IAsyncLifetime
{
    private static readonly string[] s_switches =
    [
        "--no-sandbox", "--disable-gpu", "--disable-background-networking", "--disable-component-update", "--disable-sync",
        "--no-first-run",
    ];

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    /// <summary>The browser, without the pages of earlier tests.</summary>
    public async Task<IBrowser> BlankAsync()
    {
        Assertions.SetDefaultExpectTimeout(60_000);
        _playwright ??= await Playwright.CreateAsync();
        _browser ??= await _playwright.Chromium.LaunchAsync(
            new BrowserTypeLaunchOptions { ExecutablePath = "/usr/bin/chromium", Args = s_switches, Timeout = 60_000 });
        foreach (var context in _browser.Contexts.ToArray())
            await context.CloseAsync();
        return _browser;
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_browser is not null)
            await _browser.DisposeAsync();
        _playwright?.Dispose();
    }
}

[CollectionDefinition(Name)]
public sealed class BrowserCollection : ICollectionFixture<Browser>
{
    public const string Name = "a real browser";
}
