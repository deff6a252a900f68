using System.Text.Json;
using Daybook.Cli.Tests;
using Daybook.Jobs;
using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

public sealed partial class PageTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Stuck_job_shows_in_the_pages_the_tool_and_the_health_checks()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(partitions: 2);
        var (jobs, isBroken) = (IBookHost.Of(shop.Book)!.Local!.Jobs, true);
        var job = jobs.Start(new("upload") { StuckAfter = TimeSpan.Zero }, (job, _) =>
        {
            job.Progress.Begin("copying ledger 7");
            return isBroken ? throw new IOException("Access <b>denied</b>.") : new(NextRun.WhenWoken);
        });
        await job.PausedAsync();

        var page = await browser.OpenAsync(shop.Address);
        await Expect(page.Locator("main")).ToContainTextAsync("while copying ledger 7: IOException: Access <b>denied</b>.");
        await FollowAsync(page, "Jobs");
        await Expect(page.Locator(".jobs tbody tr").First)
            .ToHaveTextAsync("upload–failing, stuckcopying ledger 7–IOException: Access <b>denied</b>.");
        await Expect(page.Locator(".jobs tr", new() { HasText = "levels" })).ToContainTextAsync(["2 partitionsidle"]);
        var (code, text) = await InProcessTool.ToolAsync("jobs", "--book", $"{shop.Address}");
        Assert.Equal(1, code);
        Assert.Matches(@"\nupload +- +failing, stuck for \d+ s +copying ledger 7 ", text);
        Assert.Matches(@"ledger 7: IOException: Access <b>denied</b>\.\r?\nStuck: 1 of \d+ jobs\.", text);
        await page.SetViewportSizeAsync(380, 700);
        Assert.Empty(await page.EvaluateAsync<string[]>(SticksOut));
        Assert.Equal(HealthStatus.Degraded, await HealthOfAsync(shop, "daybook-progress"));

        isBroken = false;
        job.RunNow();
        await jobs.IdleAsync();

        await Expect(page.Locator(".lead")).ToContainTextAsync("None of");
        (code, text) = await InProcessTool.ToolAsync("jobs", "--json", "--book", $"{shop.Address}");
        var row = JsonDocument.Parse(text).RootElement.EnumerateArray().Single(each => each.GetProperty("name").GetString() == "upload");
        Assert.Equal((0, "idle", "IOException"), (code, $"{row.GetProperty("state")}", $"{row.GetProperty("lastError")}"));
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Live_check_fails_while_a_hung_step_ignores_its_cancellation()
    {
        await using var shop = await RunningShop.StartAsync(partitions: 1);
        var (entered, hung) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        var job = IBookHost.Of(shop.Book)!.Local!.Jobs.StartOnce(new("upload"), (_, _) =>
        {
            entered.TrySetResult();
            return hung.Task;
        });
        await entered.Task;

        for (var ticks = 0; ticks * HangDetector.Interval <= TimeSpan.FromMinutes(10); ticks++)
            job.Inspect();
        Assert.Equal(HealthStatus.Unhealthy, await HealthOfAsync(shop, "daybook-live"));

        hung.SetResult();
        await job.IdleAsync();
        Assert.Equal(HealthStatus.Healthy, await HealthOfAsync(shop, "daybook-live"));
    }

    private static async Task<HealthStatus> HealthOfAsync(RunningShop shop, string check) =>
        (await shop.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries[check].Status;
}
