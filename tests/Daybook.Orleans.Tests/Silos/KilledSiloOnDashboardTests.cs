using System.Diagnostics;
using Daybook.Dashboard;
using Daybook.Dashboard.Tests;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>An operator looks at the dashboard of a front end while one of the silos is killed under load.</summary>
[Soak]
public sealed class KilledSiloOnDashboardTests(ITestOutputHelper output)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Killed_silo_leaves_the_page_and_the_others_take_over_what_it_had()
    {
        await using var cluster = await SmallCluster.StartAsync();
        var (staying, killed) = (await cluster.AddAsync(), await cluster.AddAsync());
        await using var app = StartedOn(cluster);
        await app.StartAsync();
        await using var browser = await Browser.StartAsync();
        var page = await browser.OpenAsync(new Uri($"{app.Urls.Single()}/dashboard/"));
        var fillings = new Fillings(app.Services.GetRequiredService<IDaybook>());
        fillings.Start();
        await fillings.GoOnAsync();
        await ShowsAsync(page, killed, true);
        await page.WaitForFunctionAsync("() => document.querySelector('h1').textContent === 'All is well'");

        var dead = DeclaredDeadAsync(staying);
        var kill = Stopwatch.GetTimestamp();
        await cluster.KillAsync(killed);
        var gone = ShowsAsync(page, killed, false);
        var (declared, left) = (await dead, await gone);
        await page.WaitForFunctionAsync("() => document.querySelector('h1').textContent === 'All is well'");
        var well = Stopwatch.GetTimestamp();

        output.WriteLine($"Seconds after the kill: off the page {Seconds(kill, left):F1}, declared dead {Seconds(kill, declared):F1}, " +
            $"all partitions owned on the page {Seconds(kill, well):F1}.");
        await fillings.GoOnAsync();
        await fillings.CheckAsync();
        await app.StopAsync();
    }

    private static WebApplication StartedOn(SmallCluster cluster)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        cluster.AddClient(builder);
        var app = builder.Build();
        app.MapDaybookDashboard(configure: options => options.AllowLocalRequests = true);
        return app;
    }

    /// <summary>Waits until the page names a silo, or no longer does.</summary>
    private static async Task<long> ShowsAsync(IPage page, ServerProcess silo, bool isShown)
    {
        await page.WaitForFunctionAsync(
            "([name, isShown]) => document.querySelector('main').textContent.includes(name) === isShown",
            new object[] { $"process {silo.Id} on", isShown });
        return Stopwatch.GetTimestamp();
    }

    /// <summary>Waits until a silo has read that another one is dead.</summary>
    private static async Task<long> DeclaredDeadAsync(ServerProcess silo)
    {
        while (!(await silo.ReadLineAsync()).EndsWith($" {SiloStatus.Dead}", StringComparison.Ordinal))
        {
            // The next line may say so.
        }
        return Stopwatch.GetTimestamp();
    }

    private static double Seconds(long from, long to) => (to - from) / (double)Stopwatch.Frequency;
}
