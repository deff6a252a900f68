using System.Diagnostics.Metrics;
using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;
using static Daybook.Cli.Tests.InProcessTool;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

/// <summary>Metrics show all books of the process, so these tests run alone.</summary>
[CollectionDefinition(nameof(ProcessMetrics), DisableParallelization = true)]
public sealed class ProcessMetrics;

/// <summary>An incident from start to end, in everything that an operator looks at.</summary>
[Collection(nameof(ProcessMetrics))]
[Integration]
public sealed class IncidentTests
{
    private const string Reason = "No shelf has room for 13 pieces.";

    [SkippableTheory(typeof(MissingToolException)), InlineData("tool"), InlineData("dashboard"), Soak]
    public async Task J8_poisoned_projection_is_seen_everywhere_and_resumed_after_it_is_mended(string resumedBy)
    {
        using var log = new LogLines();
        await using var browser = await Browser.StartAsync();
        await using var shop = await RunningShop.StartWithOperatorAsync();
        shop.Services.GetRequiredService<ILoggerFactory>().AddProvider(log);
        await shop.SendAsync(new Order("ink", 5));
        var page = await browser.OpenAsync(shop.Address, user: "ada");
        await ExpectAsync(shop, page, isParked: false);

        await shop.SendAsync(new Order("ink", 13));

        await ExpectAsync(shop, page, isParked: true);
        await Expect(page.Locator(".troubles li")).ToContainTextAsync(Reason);
        await Expect(page.Locator(".troubles a")).ToHaveTextAsync("stock/ink · 2");
        await Wait.UntilAsync(() => log.Lines.Any(line => line.Contains("is parked at offset", StringComparison.Ordinal)
            && line.Contains(Reason, StringComparison.Ordinal)), "the log has the reason");

        shop.Superstition.IsHeld = false;
        if (resumedBy == "tool")
            Assert.Equal(0, (await ProjectionsAsync(shop, "unpark")).Code);
        else
            await RetryAsync(page);

        await ExpectAsync(shop, page, isParked: false);
        Assert.Empty(browser.Complaints);
    }

    /// <summary>Waits for the page. The health check, the metric and the tool must agree with it then.</summary>
    private static async Task ExpectAsync(RunningShop shop, IPage page, bool isParked)
    {
        await Expect(page.Locator(isParked ? "h1.bad" : "h1:not(.bad)"))
            .ToHaveTextAsync(isParked ? "1 thing needs attention" : "All is well");
        var health = await shop.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(isParked ? HealthStatus.Unhealthy : HealthStatus.Healthy, health.Entries["daybook-progress"].Status);
        Assert.Equal(isParked ? 1 : 0, HaltedProjections());
        Assert.Equal(isParked, (await ProjectionsAsync(shop, "status")).Output.Contains(Reason, StringComparison.Ordinal));
    }

    private static async Task RetryAsync(IPage page)
    {
        await page.GetByRole(AriaRole.Button, new() { Name = "Retry" }).ClickAsync();
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Retry" }).ClickAsync();
    }

    private static Task<(int Code, string Output)> ProjectionsAsync(RunningShop shop, string verb) =>
        ToolAsync("projections", verb, "levels", "--book", shop.Address.GetLeftPart(UriPartial.Authority), "--token", "ada");

    private static double HaltedProjections()
    {
        var halted = 0.0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "daybook.projection.halted")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, value, _, _) => halted += value);
        listener.Start();
        listener.RecordObservableInstruments();
        return halted;
    }
}
