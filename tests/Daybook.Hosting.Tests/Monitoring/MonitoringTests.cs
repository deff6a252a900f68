using System.Text.Json;
using System.Text.RegularExpressions;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;
using Daybook.Servers.Prometheus;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;

namespace Daybook.Hosting.Tests.Monitoring;

/// <summary>The files in <c>docs/monitoring</c>, in a real Prometheus that collects the metrics of a real book.</summary>
[Integration]
public sealed partial class MonitoringTests
{
    private static readonly string s_files = Path.Combine(AppContext.BaseDirectory, "Monitoring");

    [SkippableFact(typeof(MissingToolException))]
    public async Task Alert_rules_fire_when_they_should_and_not_before()
    {
        await DebianTool.RequireAsync("promtool", "prometheus");
        var run = await Tool.RunAsync("promtool", ["test", "rules", Path.Combine(s_files, "alerts.test.yml")]);
        Assert.True(run.ExitCode == 0, run.Output + run.Error);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Dashboard_and_alerts_find_the_metrics_of_a_book()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.AddDaybook(book => book.UseMemory().AddHandlers(typeof(JarHandlers)).AddProjection<Jars, JarRow>());
        builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter("Daybook").AddPrometheusExporter());
        await using var app = builder.Build();
        app.MapPrometheusScrapingEndpoint();
        await app.StartAsync();
        var book = app.Services.GetRequiredService<IDaybook>();
        await using var prometheus = await PrometheusServer.StartAsync(new Uri(app.Urls.Single()));
        var amount = 0;
        foreach (var expression in Panels().Concat(Alerts()).Where(each => !each.Contains("keeper_", StringComparison.Ordinal)))
        {
            await Wait.UntilAsync(async () =>
            {
                Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Put("a", ++amount), new CommandId(Guid.NewGuid())));
                return await prometheus.CountAsync(expression) > 0;
            }, $"Prometheus found series for '{expression}'");
        }
    }

    private static IEnumerable<string> Panels() =>
        JsonDocument.Parse(File.ReadAllText(Path.Combine(s_files, "grafana.json"))).RootElement.GetProperty("panels").EnumerateArray()
            .SelectMany(panel => panel.GetProperty("targets").EnumerateArray())
            .Select(target => target.GetProperty("expr").GetString()!.Replace("$__rate_interval", "10s", StringComparison.Ordinal));

    /// <summary>The metrics that the rules look at.</summary>
    private static IEnumerable<string> Alerts() =>
        Metric().Matches(File.ReadAllText(Path.Combine(s_files, "alerts.yml"))).Select(found => found.Value).Distinct();

    [GeneratedRegex(@"\bdaybook_(?!partition\b|projection\b)\w+")]
    private static partial Regex Metric();
}
