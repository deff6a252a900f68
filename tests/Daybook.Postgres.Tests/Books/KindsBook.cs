using Daybook.EntityFrameworkCore;
using Daybook.Hosting;
using Daybook.Postgres.Queries;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Daybook.Postgres.Tests.Books;

/// <summary>A host whose book has a read model of each kind that its sink supports. Each counts all events.</summary>
internal sealed class KindsBook(IHost host, bool isInPostgres) : IAsyncDisposable
{
    internal IDaybook Book => host.Services.GetRequiredService<IDaybook>();

    internal IProjections Projections => host.Services.GetRequiredService<IProjections>();

    internal static async Task<KindsBook> StartAsync(Func<DaybookBuilder, DaybookBuilder> store, bool isInPostgres, Outage? outage = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(outage ?? new Outage());
        builder.AddDaybook(book =>
        {
            store(book).AddHandlers(typeof(TalkHandlers)).Configure(o => (o.Partitions, o.LowDiskBytes) = (2, 0))
                .ConfigureProjections(o => o with { MaxRetryDelay = TimeSpan.FromMilliseconds(200), ReadModelWait = TimeSpan.Zero })
                .AddProjection<HeardDocuments, Heard>().AddEntityProjection<HeardRaw>().AddEventsTable();
            if (isInPostgres)
                book.AddTableProjection<HeardRows, HeardRow>().AddSchemaProjection<HeardInSchema>();
        });
        var host = builder.Build();
        await host.StartAsync(TalkBook.Limit);
        return new(host, isInPostgres);
    }

    internal async Task SpeakAsync() => Assert.IsType<Outcome.Accepted>(
        await Book.SendAsync(new Speak("one", "words"), new CommandId(Guid.NewGuid()), cancellationToken: TalkBook.Limit));

    /// <summary>The different results of all methods that read the documents: a count of events, or an error code.</summary>
    internal async Task<string> ReadAsync()
    {
        var current = host.Services.GetRequiredService<IReadModel<Heard>>();
        var model = AllowsStale ? current.AllowStale() : current;
        List<Func<Task<long?>>> reads =
        [
            async () => (await model.GetAsync("all"))?.Count,
            async () => (await model.GetManyAsync(["all"])).Values.Sum(heard => heard.Count),
            async () => (await model.QueryAsync().ToListAsync()).Sum(row => row.Value.Count),
            async () => (await model.Query().OrderBy(o => o.Count).PageAsync(5)).Items.Sum(row => row.Value.Count),
            async () => await model.Query().SumAsync(o => o.Count),
            async () => await model.Query().Where(o => o.Count > 0).CountAsync() == 1 ? (await model.GetAsync("all"))?.Count : 0,
        ];
        if (isInPostgres)
            reads.Add(async () => (await model.InPostgres().ToListAsync()).Sum(row => row.Value.Count));
        var results = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var read in reads)
            results.Add(await ResultOfAsync(read));
        return string.Join(' ', results);
    }

    /// <summary>For a standby, which cannot ask the owner what it has acknowledged.</summary>
    internal bool AllowsStale { get; set; }

    internal async Task<HealthReportEntry> HealthAsync() =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(TalkBook.Limit)).Entries["daybook-progress"];

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync(CancellationToken.None);
        host.Dispose();
    }

    private static async Task<string> ResultOfAsync(Func<Task<long?>> read)
    {
        try
        {
            return $"{await read() ?? 0}";
        }
        catch (DaybookException error)
        {
            return error.Code.ToString();
        }
    }
}
