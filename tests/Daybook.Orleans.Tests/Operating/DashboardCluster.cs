using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Daybook.Dashboard;
using Daybook.Hosting;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Postgres;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Tests.Operating;

public enum Topology
{
    SpreadReplicas,
    OwnerAndStandby,
    Silos,
}

/// <summary>Two replicas or three silos on PostgreSQL, each with a dashboard.</summary>
internal sealed class DashboardCluster(PostgresServer server, Topology topology) : IAsyncDisposable
{
    public const int Partitions = 6;

    private readonly FreePorts _ports = new();
    private readonly ClusterLog _log = new();
    private int _primary;

    public List<DashboardNode> Nodes { get; } = [];

    /// <summary>The notes that the reaction has got, in any process.</summary>
    public ConcurrentQueue<Noted> Delivered { get; } = new();

    public async Task StartAsync()
    {
        for (var i = 0; i < (topology == Topology.Silos ? 3 : 2); i++)
        {
            var app = Build($"node {i}");
            app.MapDaybookDashboard(configure: options => options.ActionPolicy = "all");
            await app.StartAsync();
            Nodes.Add(new DashboardNode(app));
            await app.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        }
        var share = topology == Topology.OwnerAndStandby ? Partitions : Partitions / Nodes.Count;
        await Wait.UntilAsync(() => Nodes.Count(node => node.Owned.Count == share) == Partitions / share, "the partitions are placed");
    }

    public async ValueTask DisposeAsync()
    {
        ClusterTest.Output?.WriteLine(_log.Tail);
        foreach (var node in Nodes.AsEnumerable().Reverse())
            await node.DisposeAsync();
        _ports.Dispose();
    }

    private WebApplication Build(string name)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = Environments.Development });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _log.Capture(builder.Logging, name);
        builder.Services.AddSingleton(Delivered).AddAuthorizationBuilder().AddPolicy("all", policy => policy.RequireAssertion(_ => true));
        if (topology == Topology.Silos)
        {
            var port = _ports.Take();
            var gateway = _ports.Take();
            _primary = _primary == 0 ? port : _primary;
            builder.UseOrleans(silo => silo.UseLocalhostClustering(port, gateway, new IPEndPoint(IPAddress.Loopback, _primary)));
        }
        builder.AddDaybook(book =>
        {
            book.UsePostgres(server.ConnectionString, options => options with { RequiresFsync = false })
                .AddHandlers(typeof(NoteHandlers)).AddProjection<NoteCounts, NoteCount>().AddReaction<Forwarding>()
                .Configure(options =>
                {
                    options.Partitions = Partitions;
                    options.RequestTimeout = Wait.Limit;
                    options.HandlerTimeout = Wait.Limit;
                });
            if (topology == Topology.Silos)
                book.OnSilos();
            else
                book.OnReplicas(options =>
                {
                    options.SpreadPartitions = topology == Topology.SpreadReplicas;
                    options.Address = IPAddress.Loopback;
                });
        });
        return builder.Build();
    }
}

/// <summary>One process of a <see cref="DashboardCluster"/>, and the HTTP interface of its dashboard.</summary>
internal sealed class DashboardNode(WebApplication app) : IAsyncDisposable
{
    private readonly ApiClient _client = new(new Uri($"{app.Urls.Single()}/dashboard/"));

    public IDaybook Book => app.Services.GetRequiredService<IDaybook>();

    public ILogger Logger => app.Services.GetRequiredService<ILoggerFactory>().CreateLogger("Daybook.Tests");

    public List<int> Owned =>
        [.. app.Services.GetRequiredService<IBookStatus>().Partitions.Where(each => each.IsOwned).Select(each => each.Partition.Value)];

    public async Task<JsonElement> GetAsync(string address) => BodyOf(await _client.GetAsync(address));

    public async Task<JsonElement> ActAsync(string action, string json) =>
        BodyOf(await _client.PostAsync($"api/actions/{action}", json, headers: ("Sec-Fetch-Site", "same-origin")));

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await app.StopAsync();
        await app.DisposeAsync();
    }

    private static JsonElement BodyOf(Answer answer)
    {
        Assert.True(answer.Status == 200, $"{answer.Status}: {answer.Body}");
        return answer.Body;
    }
}
