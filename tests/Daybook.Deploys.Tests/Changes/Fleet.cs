using System.Collections.Concurrent;
using System.Net;
using System.Reflection;
using Daybook.Hosting;
using Daybook.Orleans;
using Daybook.Postgres;
using Daybook.Servers.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Deploys.Tests.Changes;

public enum Topology
{
    Replicas,
    Silos,
}

/// <summary>A replica or silo.</summary>
internal sealed record Node(IHost Host, Release Release, IApplication Application)
{
    public IDaybook Book => Host.Services.GetRequiredService<IDaybook>();
}

/// <summary>Starts and stops the nodes of one book in PostgreSQL. They are hosts in this process, which talk over loopback.</summary>
internal sealed class Fleet(Topology topology, string database) : IAsyncDisposable
{
    private readonly FreePorts _ports = new();
    private readonly List<IHost> _hosts = [];
    private readonly ConcurrentDictionary<int, (Release Release, Assembly Code)> _builds = [];
    private IPEndPoint? _primary;

    public Mailbox Mailbox { get; } = new();

    /// <summary>The warnings and errors of all nodes.</summary>
    public LogLines Log { get; } = new();

    public Release ReleaseOf(Reply reply) => _builds[reply.Release].Release;

    /// <returns>The release with its number.</returns>
    public Release Build(Release release)
    {
        release = release with { Number = _builds.Count };
        _builds[release.Number] = (release, new CompiledCode("shop", new ReleaseSource(release).Text).Load());
        return release;
    }

    /// <summary>Starts a node, and waits until it is ready.</summary>
    /// <exception cref="RefusedException">Its start has failed.</exception>
    public async Task<Node> StartAsync(Release release)
    {
        if (topology == Topology.Silos && _primary is null)
            await Add(NewHost()).StartAsync(); // holds Orleans' list of members, so that every silo of the book can be replaced
        var application = (IApplication)_builds[release.Number].Code.CreateInstance("Shop.Application")!;
        var builder = NewHost();
        builder.Services.AddSingleton(Mailbox);
        builder.AddDaybook(book => application.Register(Configure(book)));
        var host = Add(builder);
        try
        {
            await host.StartAsync().WaitAsync(Wait.Limit);
            await host.Services.GetRequiredService<IBookStatus>().ReadyAsync().AsTask().WaitAsync(Wait.Limit);
            await Wait.UntilAsync(() => IsReadyAsync(host), "the new node was ready", Wait.Limit);
            return new(host, release, application);
        }
        catch (DaybookException e)
        {
            await StopRefusedAsync(host);
            throw new RefusedException(e);
        }
    }

    public async Task StopAsync(IHost host)
    {
        _hosts.Remove(host);
        await host.StopAsync();
        host.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        while (_hosts.Count > 0)
            await StopAsync(_hosts[^1]);
        _ports.Dispose();
    }

    private static async Task<bool> IsReadyAsync(IHost host)
    {
        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains("ready"));
        return report.Status != HealthStatus.Unhealthy;
    }

    private async Task StopRefusedAsync(IHost host)
    {
        try
        {
            await StopAsync(host);
        }
        catch (InvalidOperationException)
        {
            host.Dispose(); // a silo whose start has failed can throw when it is stopped
        }
    }

    private IHost Add(HostApplicationBuilder builder)
    {
        _hosts.Add(builder.Build());
        return _hosts[^1];
    }

    private HostApplicationBuilder NewHost()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(Log).SetMinimumLevel(LogLevel.Warning).AddFilter("Microsoft", LogLevel.None)
            .AddFilter("Orleans", LogLevel.None);
        if (topology == Topology.Silos)
        {
            var port = _ports.Take();
            _primary ??= new(IPAddress.Loopback, port);
            builder.UseOrleans(silo => silo.UseLocalhostClustering(port, gatewayPort: 0, _primary));
        }
        return builder;
    }

    private DaybookBuilder Configure(DaybookBuilder book)
    {
        book.UsePostgres(database, options => options with { RequiresFsync = false, LeaseTime = TimeSpan.FromSeconds(20) });
        book.Configure(options =>
        {
            options.Partitions = 4;
            options.SnapshotEvery = 5;
            options.HandlerTimeout = Wait.Limit;
        });
        return topology == Topology.Silos
            ? book.OnSilos().TrustNetwork(OrleansPorts.Silo) // the primary silo lacks the book
            : book.OnReplicas(options => options.Address = IPAddress.Loopback);
    }
}

/// <summary>A node has refused to start.</summary>
internal sealed class RefusedException(Exception cause) : Exception(cause.Message, cause);
