using System.Net;
using Daybook.Embedded;
using Daybook.Hosting;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Servers.Postgres;
using Daybook.Testing.Releases;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Daybook.Orleans.Tests.Runbooks;

/// <summary>Replicas of the shop on a PostgreSQL server, and the places that the runbooks name.</summary>
internal sealed class Deployment(PostgresServer server) : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<IHost> _replicas = [];
    private readonly ClusterLog _log = new();

    /// <summary>The book as the newest replica has it.</summary>
    public IDaybook Book => Get<IDaybook>();

    public string Database => server.ConnectionString;

    public static async Task<Deployment> StartAsync() => new(await PostgresServer.StartAsync(new() { Fsync = true }));

    public T Get<T>()
        where T : notnull => _replicas[^1].Services.GetRequiredService<T>();

    public Runbook Open(string page) => new(page, new Dictionary<string, string>
    {
        ["BOOK"] = $"postgres://postgres@127.0.0.1:{server.Port}/postgres",
        ["RESTORED"] = $"postgres://postgres@127.0.0.1:{server.Port}/postgres?schema=restored",
        ["BACKUPS"] = _folder["backups"],
        ["COPY"] = _folder["copy"],
        ["KEYS"] = _folder["keys.db"],
        ["DEPLOYED"] = "2020-01-01T00:00:00Z",
    });

    public Task<IReadOnlyList<StoredEventFailure>> FoldCopyAsync(Func<DaybookBuilder, DaybookBuilder> release) =>
        StoredEvents.FoldAsync(book => release(book.UseEmbedded(_folder["copy"])));

    /// <summary>Starts a replica next to the others, and waits until it is ready.</summary>
    public async Task AddAsync(Func<DaybookBuilder, DaybookBuilder> release, string schema = "daybook")
    {
        var builder = Host.CreateApplicationBuilder();
        _log.Capture(builder.Logging, release.Method.Name);
        builder.AddDaybook(book => release(book).UsePostgres(server.ConnectionString, options => options with { Schema = schema })
            .OnReplicas(options => options.Address = IPAddress.Loopback)
            .Configure(options => options.RequestTimeout = options.HandlerTimeout = Wait.Limit));
        _replicas.Add(builder.Build());
        await _replicas[^1].StartAsync();
        await Wait.UntilAsync(async () => (await Get<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains("ready"))).Status
            == HealthStatus.Healthy, "the replica is ready");
    }

    /// <summary>A rolling update.</summary>
    public async Task DeployAsync(Func<DaybookBuilder, DaybookBuilder> release)
    {
        await AddAsync(release);
        await StopAsync(keeping: 1);
    }

    /// <summary>Stops the oldest replicas.</summary>
    public async Task StopAsync(int keeping = 0)
    {
        for (; _replicas.Count > keeping; _replicas.RemoveAt(0))
        {
            await _replicas[0].StopAsync();
            _replicas[0].Dispose();
        }
    }

    public async Task<Position> SendAsync<TCommand>(TCommand command)
        where TCommand : notnull => Assert.IsType<Outcome.Accepted>(await Book.SendAsync(command, new CommandId(Guid.NewGuid()))).Position;

    /// <summary>Pays for one order, and compares its total in the read model.</summary>
    public async Task PayAsync(decimal amount, decimal total)
    {
        await Get<IProjections>().WaitForAsync("totals", await SendAsync(new ShopReleases.Pay("42", amount)));
        Assert.Equal(total, (await Get<IReadModel<ShopReleases.Sum>>().GetAsync("order/42"))?.Total);
    }

    public async ValueTask DisposeAsync()
    {
        ClusterTest.Output?.WriteLine(_log.Tail);
        await StopAsync();
        await server.DisposeAsync();
        _folder.Dispose();
    }
}
