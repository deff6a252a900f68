using System.Net;
using Daybook.Coordination;
using Daybook.Hosting;
using Daybook.Memory;
using Daybook.Orleans.Replicas;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Testing.Faults;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>Replicas in this process that share a book in memory, for tests that kill none.</summary>
internal sealed class MemoryReplicas : IAsyncDisposable
{
    private readonly List<IHost> _hosts = [];
    private int _started;

    public FaultyLedgerStore Ledgers { get; } = new(new MemoryLedgerStore(ordersAcrossLedgers: true));

    public MemoryCoordinator Coordinator { get; } = new();

    /// <summary>What the replicas use instead of <see cref="Coordinator"/>.</summary>
    public ICoordinator? Faulty { get; set; }

    /// <summary>Adds to the book of each replica.</summary>
    public Func<DaybookBuilder, DaybookBuilder> Register { get; init; } = book => book;

    /// <summary>Gets each replica before it starts.</summary>
    public Action<IHost>? Built { get; set; }

    public ClusterLog Log { get; } = new();

    public async Task<IHost> AddAsync(bool spreads = false, Action<IServiceCollection>? services = null)
    {
        var builder = Host.CreateApplicationBuilder();
        Log.Capture(builder.Logging, $"replica {_started++}");
        builder.AddDaybook(book => Register(book).UseLedgers(_ => new(Ledgers)).UseCoordinator(_ => new(Faulty ?? Coordinator))
            .OnReplicas(options => (options.SpreadPartitions, options.Address) = (spreads, IPAddress.Loopback))
            .Configure(options => options.RequestTimeout = options.HandlerTimeout = Wait.Limit).AddHandlers(typeof(PurseHandlers)));
        services?.Invoke(builder.Services);
        var host = builder.Build();
        Built?.Invoke(host);
        try
        {
            using var limit = new CancellationTokenSource(Wait.Limit);
            await host.StartAsync(limit.Token);
        }
        catch
        {
            host.Dispose();
            throw;
        }
        lock (_hosts)
            _hosts.Add(host);
        return host;
    }

    /// <summary>Starts the first replica, and waits until it owns the book.</summary>
    public async Task<IHost> AddOwnerAsync(Action<IServiceCollection>? services = null)
    {
        var owner = await AddAsync(spreads: false, services);
        await OwnsAllAsync(owner);
        return owner;
    }

    public async Task<IHost> AddReadyAsync(Action<IServiceCollection> services)
    {
        var host = await AddAsync(spreads: false, services);
        var health = host.Services.GetRequiredService<HealthCheckService>();
        await Wait.UntilAsync(async () =>
            (await health.CheckHealthAsync(check => check.Tags.Contains("ready"))).Status == HealthStatus.Healthy, "it is ready");
        return host;
    }

    public async Task RemoveAsync(IHost host)
    {
        _hosts.Remove(host);
        await host.StopAsync();
        host.Dispose();
    }

    public static Task OwnsAllAsync(IHost host) =>
        Wait.UntilAsync(() => MemoryCluster.OwnedBy(host) == MemoryCluster.Map.Count, "the replica owns all partitions");

    public static async Task<bool> IsHealthyAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status == HealthStatus.Healthy;

    public static async Task<HealthReportEntry> ReplicasHealthAsync(IHost host) => (await host.Services
        .GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains("progress"))).Entries["daybook.replicas"];

    /// <summary>Waits until the check of connections has a status on each of the replicas.</summary>
    public static Task ReportsAsync(HealthStatus status, params IHost[] hosts) => Wait.UntilAsync(
        async () => (await Task.WhenAll(hosts.Select(ReplicasHealthAsync))).All(entry => entry.Status == status), $"they are {status}");

    public async Task<MemberList> MembersAsync() => MemberList.Parse((await Coordinator.ReadAsync(MemberList.Key))!.Value);

    public async ValueTask DisposeAsync()
    {
        ClusterTest.Output?.WriteLine(Log.Tail);
        while (_hosts.Count > 0)
            await RemoveAsync(_hosts[^1]);
    }
}
