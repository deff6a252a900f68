using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using Daybook.BookKeeper;
using Daybook.Diagnostics;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;
using Daybook.Servers.Prometheus;
using Daybook.ZooKeeper;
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
        builder.AddDaybook(book => new Daybook.Servers.MemoryOutbox().AddTo(
            book.UseMemory().AddHandlers(typeof(JarHandlers)).AddProjection<Jars, JarRow>().AddReaction<Idle>()));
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
        await ExpectDurationsAsync(prometheus);
    }

    /// <summary>Records durations of 33 ms in the book's own instrument, under another book's name, and asks the panel.</summary>
    private static async Task ExpectDurationsAsync(PrometheusServer prometheus)
    {
        var durations = Histograms().Single(histogram => histogram.Name == "daybook.command.duration");
        var quantiles = Panels().Where(each => each.Contains("daybook_command_duration_seconds_bucket", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(quantiles);
        foreach (var expression in quantiles)
        {
            var shown = double.NaN;
            await Wait.UntilAsync(async () =>
            {
                durations.Record(0.033, new KeyValuePair<string, object?>("daybook.book", "steady"));
                var series = (await prometheus.QueryAsync(expression))?.FirstOrDefault(
                    each => each.Labels.Contains("steady", StringComparison.Ordinal));
                return double.TryParse(series?.Value, CultureInfo.InvariantCulture, out shown) && !double.IsNaN(shown);
            }, $"Prometheus had a value for '{expression}'");
            Assert.InRange(shown, 0.025, 0.05);
        }
    }

    [Fact]
    public void Every_histogram_has_buckets_for_seconds()
    {
        var holders = new[] { typeof(Book), typeof(ZooKeeperClient), typeof(BookKeeperClient) }.SelectMany(type => type.Assembly.GetTypes())
            .Where(type => type.GetFields(BindingFlags.Static | BindingFlags.NonPublic)
                .Any(field => field.FieldType == typeof(SafeMeter)));
        foreach (var holder in holders)
            RuntimeHelpers.RunClassConstructor(holder.TypeHandle);

        var histograms = Histograms();

        Assert.Equal(3, histograms.Select(histogram => histogram.Meter.Name).Distinct().Count());
        Assert.All(histograms, histogram => Assert.True(
            histogram is { Unit: "s", Advice.HistogramBucketBoundaries: [<= 0.001, .., >= 60] }, histogram.Name));
    }

    private static List<Histogram<double>> Histograms()
    {
        var found = new ConcurrentQueue<Instrument>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => found.Enqueue(instrument) };
        listener.Start();
        return [.. found.OfType<Histogram<double>>().Where(each => each.Meter.Name.StartsWith("Daybook", StringComparison.Ordinal))];
    }

    private static IEnumerable<string> Panels() =>
        JsonDocument.Parse(File.ReadAllText(Path.Combine(s_files, "grafana.json"))).RootElement.GetProperty("panels").EnumerateArray()
            .SelectMany(panel => panel.GetProperty("targets").EnumerateArray())
            .Select(target => target.GetProperty("expr").GetString()!.Replace("$__rate_interval", "10s", StringComparison.Ordinal));

    /// <summary>The metrics that the rules look at.</summary>
    private static IEnumerable<string> Alerts() =>
        Metric().Matches(File.ReadAllText(Path.Combine(s_files, "alerts.yml"))).Select(found => found.Value).Distinct();

    [GeneratedRegex(@"\bdaybook_(?!book\b|job\b|outbox\b|partition\b|projection\b)\w+")]
    private static partial Regex Metric();

    [Reaction("idle")]
    internal sealed class Idle : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => false;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }
}
