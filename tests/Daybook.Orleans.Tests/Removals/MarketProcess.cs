using System.Text.RegularExpressions;
using Daybook.Core.Operations;
using Daybook.Core.Tests.Refolds;
using Daybook.Dashboard;
using Daybook.EntityFrameworkCore;
using Daybook.Hosting;
using Daybook.Postgres.Tests.Refolds;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers.Leaks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Tests.Removals;

/// <summary>An application with the market and a dashboard. The readings of its meters expire, and its reaction quotes each sale in a dead
/// letter.</summary>
internal sealed partial class MarketProcess(WebApplication app) : IAsyncDisposable
{
    private readonly HttpClient _client = new() { BaseAddress = new($"{app.Urls.Single()}/dashboard/") };

    public Book Book { get; } = IBookHost.Of(app.Services.GetRequiredService<IDaybook>())!.Local!;

    public static async Task<MarketProcess> StartAsync(
        Func<DaybookBuilder, DaybookBuilder> stores, Action<DbContextOptionsBuilder> entities, TimeProvider time)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = Environments.Development });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(time).AddDbContextFactory<TakingsContext>(entities);
        builder.AddDaybook(book => MarketRun.AddDocuments(stores(book)).AddEntityProjection<TakingsEntities>().AddReaction<Receipts>()
            .WithRetention(policies => policies.Category<Meter>(Retention.For(TimeSpan.FromDays(30))))
            .Configure(options =>
            {
                options.Partitions = 2;
                options.RequestTimeout = Wait.Limit;
            }));
        var app = builder.Build();
        app.MapDaybookDashboard();
        await app.StartAsync();
        await app.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        return new(app);
    }

    public async Task ExpectEntitiesAsync(IReadOnlyList<SaleLine> lines)
    {
        await Book.Projections.EnsureCaughtUpAsync("takings_entities");
        await using var context = await app.Services.GetRequiredService<IDbContextFactory<TakingsContext>>().CreateDbContextAsync();
        var rows = await context.Takings.AsAsyncEnumerable().Select(each => $"{each.Id}|{each.Amount}").ToListAsync();
        Assert.Equal(Takings.Of(lines, TakingsContext.FirstRow), string.Join(' ', rows.Order(StringComparer.Ordinal)));
    }

    /// <summary>Searches the response of every query of the dashboard.</summary>
    /// <param name="searches">They get the responses.</param>
    /// <param name="valuesOf">Returns the values to try for a parameter.</param>
    public async Task SearchAsync(LeakSearch[] searches, Func<string, IEnumerable<string>> valuesOf)
    {
        foreach (var query in Catalog.Queries)
        {
            var parameters = query.Parameters.Where(each => each.IsRequired).Select(each => $"{each.Name}={{{each.Name}}}");
            foreach (var address in Expand($"{query.Route}?{string.Join('&', parameters)}"))
            {
                using var response = await _client.GetAsync(address);
                var body = await response.Content.ReadAsByteArrayAsync();
                foreach (var search in searches)
                    search.In($"dashboard {query.Route}", body);
            }
        }

        IEnumerable<string> Expand(string template) => Placeholder().Match(template) is { Success: true } found
            ? valuesOf(found.Groups[1].Value)
                .SelectMany(value => Expand(template.Replace(found.Value, Uri.EscapeDataString(value), StringComparison.Ordinal)))
            : [template];
    }

    /// <summary>Stops without time to finish anything.</summary>
    public async ValueTask AbortAsync()
    {
        _client.Dispose();
        await app.StopAsync(new CancellationToken(canceled: true))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await app.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await app.StopAsync();
        await app.DisposeAsync();
    }

    [GeneratedRegex(@"\{(\w+)[^}]*\}")]
    private static partial Regex Placeholder();

    [Reaction("receipts")]
    internal sealed class Receipts : IReaction
    {
        public RetryPolicy Retry { get; } = new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Sold { Note: not "pair" };

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            throw new InvalidOperationException($"No receipt for {context.Event}.");
    }
}
