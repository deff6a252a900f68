using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Orleans;
using Daybook.Servers;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Processes;
using Daybook.Servers.ZooKeeper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace Daybook.Benchmarks.Silos;

/// <summary>One ZooKeeper server, three bookies and three silos as processes, and a client of them in this one.</summary>
internal sealed class SiloBench : IAsyncDisposable
{
    public const int Count = 3;
    private readonly BookieCluster _bookies;
    private readonly IHost _client;
    private readonly BenchmarkArguments _arguments;
    private readonly FreePorts _ports = new();

    private SiloBench(BookieCluster bookies, BenchmarkArguments arguments)
    {
        (_bookies, _arguments) = (bookies, arguments);
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.UseOrleansClient(client => client.UseDaybookClustering(bookies.ConnectString).Configure<ClusterOptions>(SiloProgram.Name));
        builder.AddDaybookClient(book => book.UseAccounts().Configure(options => options.RequestTimeout = TimeSpan.FromMinutes(1)));
        _client = builder.Build();
    }

    public List<ServerProcess> Silos { get; } = [];

    /// <summary>The book, as the client has it.</summary>
    public IDaybook Book => _client.Services.GetRequiredService<IDaybook>();

    public IGrainFactory Grains => _client.Services.GetRequiredService<IGrainFactory>();

    public static async Task<SiloBench> StartAsync(BenchmarkArguments arguments)
    {
        var bookies = await BookieCluster.StartAsync(3,
            new ZooKeeperServerOptions { TickTime = TimeSpan.FromSeconds(2), FullSpeed = true });
        var bench = new SiloBench(bookies, arguments);
        for (var i = 0; i < Count; i++)
            bench.AddSilo();
        await bench._client.StartAsync();
        return bench;
    }

    /// <summary>Waits until the silos have shared the partitions out.</summary>
    public Task SharedAsync() => Wait.UntilAsync(
        () => Silos.TrueForAll(silo => SiloProgram.PartitionsOf(silo).Length > 0), "each silo owns partitions");

    /// <summary>Starts a silo more; it joins by itself.</summary>
    public ServerProcess AddSilo()
    {
        Silos.Add(SiloProgram.Start(_bookies.ConnectString, _ports.Take(), _ports.Take(), _arguments));
        return Silos[^1];
    }

    /// <summary>Adds which processor time all silos and all bookies used for an operation since the usage that is given.</summary>
    public Report AddCpu(Report report, (TimeSpan Silos, TimeSpan Bookies) before, long operations)
    {
        var now = Cpu();
        return report.Add("silo_cpu_us_per_op", (now.Silos - before.Silos).TotalMicroseconds / operations)
            .Add("bookie_cpu_us_per_op", (now.Bookies - before.Bookies).TotalMicroseconds / operations);
    }

    public (TimeSpan Silos, TimeSpan Bookies) Cpu() =>
        (ProcessMeter.CpuOf(Silos.Select(silo => silo.Id)), ProcessMeter.CpuOf(_bookies.Bookies.Select(bookie => bookie.ProcessId)));

    public async ValueTask DisposeAsync()
    {
        await _client.StopAsync();
        _client.Dispose();
        foreach (var silo in Silos)
            await silo.DisposeAsync();
        await _bookies.DisposeAsync();
        _ports.Dispose();
    }
}
