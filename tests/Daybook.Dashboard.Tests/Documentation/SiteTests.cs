using System.Reflection;
using Daybook.Servers.Debian;
using Daybook.Servers.Packages;
using Daybook.Servers.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;

namespace Daybook.Dashboard.Tests.Documentation;

/// <summary>Builds the manual's site, and reads it under a path, as GitHub Pages serves it.</summary>
[Soak]
public sealed class SiteTests
{
    private const int Wide = 1280;
    private const int Narrow = 390;

    private static readonly (string Page, string Part)[] s_parts =
    [
        ("reference/options.html", "#toc a[href$='glossary.html']"),
        ("api/types/Daybook.IDaybook.html", "article .summary:has-text('sends commands')"),
        ("internals/architecture.html", ".mermaid > svg .node"),
        ("deploy/sizing.html", ".mermaid > svg .plot"),
        ("analyzers.html", "#daybook001"),
    ];

    [SkippableFact(typeof(MissingToolException))]
    public async Task Site_builds_without_warnings_and_works_on_wide_and_narrow_screens()
    {
        await using var browser = await Browser.StartAsync();
        await BuildAsync();
        await using var server = await ServeAsync();
        var site = new Uri($"{server.Urls.Single()}/manual/");

        foreach (var width in new[] { Wide, Narrow })
        {
            var page = await browser.OpenAsync(site, width);
            await ExpectAsync(page, "#navbar a[href$='operate/README.html']");
            if (width == Narrow)
                await page.GetByLabel("Toggle navigation").ClickAsync();
            await page.Locator("#search-query").FillAsync("the outbox?", new() { Timeout = 300_000 }); // disabled while it indexes
            await ExpectAsync(page, "#search-results a[href*='build/outbox.html']");
            foreach (var (path, part) in s_parts)
            {
                await page.GotoAsync(new Uri(site, path).AbsoluteUri);
                await ExpectAsync(page, part);
                await ExpectAsync(page, "#search-query:enabled"); // leaving earlier would fail its requests
            }

            Assert.Empty(browser.Complaints);
            await browser.ResetAsync();
        }
    }

    /// <summary>The project treats docfx's warnings as errors.</summary>
    private static async Task BuildAsync()
    {
        using var limit = new CancellationTokenSource(30 * Wait.Limit);
        var configuration = typeof(SiteTests).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;
        (await Tool.RunAsync("dotnet",
            ["build", Checkout.PathOf("docs", "site"), "--configuration", configuration, .. PackageFolder.OneNode], limit.Token))
            .Succeeded();
    }

    private static async Task<WebApplication> ServeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { WebRootPath = Checkout.PathOf("artifacts", "site") });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        var server = builder.Build();
        server.UseFileServer("/manual");
        await server.StartAsync();
        return server;
    }

    private static async Task ExpectAsync(IPage page, string part)
    {
        await Assertions.Expect(page.Locator(part).First).ToBeAttachedAsync();
        Assert.True(await page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"), $"{page.Url} scrolls sideways.");
    }
}
