using System.Net;
using Daybook.Hosting;
using Daybook.Orleans.Storage;
using Daybook.Orleans.Tests.Grains;
using Daybook.Scheduling;
using Daybook.Servers.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>Silos in this process whose grains use Daybook's providers. The first holds Orleans' list of members.</summary>
public sealed class GrainSilos : IAsyncDisposable
{
    public const int SnapshotEvery = 20;
    public const int MaxRecordBytes = 64 * 1024;

    private readonly FreePorts _ports = new();
    private readonly List<IHost> _hosts = [];
    private int _primary;

    /// <summary>The warnings and errors of all silos.</summary>
    public LogLines Log { get; } = new();

    /// <summary>A server or folder that is disposed after the silos.</summary>
    public object? Store { get; init; }

    public IHost First => _hosts[0];

    public IGrainFactory Grains => Get<IGrainFactory>();

    public IDaybook Book => Get<IDaybook>();

    public T Get<T>()
        where T : notnull => First.Services.GetRequiredService<T>();

    /// <summary>Starts a silo that hosts the book.</summary>
    public Task<IHost> AddAsync(Action<DaybookBuilder> store, Action<ISiloBuilder>? configure = null) =>
        StartAsync(builder => builder.AddDaybook(book => store(AddTypes(book))), configure);

    /// <summary>Starts a silo that is a client of the book.</summary>
    public Task<IHost> AddClientAsync() => StartAsync(builder => builder.AddDaybookClient(book => AddTypes(book)), null);

    public async Task<IHost> StartAsync(Action<IHostApplicationBuilder> addBook, Action<ISiloBuilder>? configure, bool clusters = true)
    {
        var (port, builder) = (_ports.Take(), new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true }));
        _primary = _hosts.Count == 0 ? port : _primary;
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddProvider(Log);
        builder.UseOrleans(silo =>
        {
            if (clusters)
                silo.UseLocalhostClustering(port, _ports.Take(), new IPEndPoint(IPAddress.Loopback, _primary));
            silo.UseTransactions().AddDaybookGrainStorageAsDefault().AddDaybookLogConsistencyProviderAsDefault();
            configure?.Invoke(silo);
        });
        addBook(builder);
        builder.Services.AddSingleton<Gate>();
        LetResponsesBeLost(builder.Services);
        var host = builder.Build();
        await host.StartAsync();
        _hosts.Add(host);
        return host;
    }

    public async Task StopAsync(IHost silo)
    {
        _hosts.Remove(silo);
        await silo.StopAsync();
        silo.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        while (_hosts is [.., var last])
            await StopAsync(last);
        _ports.Dispose();
        (Store as IDisposable)?.Dispose();
        if (Store is IAsyncDisposable server)
            await server.DisposeAsync();
    }

    private static DaybookBuilder AddTypes(DaybookBuilder book) => book.AddGrainStreams().AddEvent<Bonus>()
        .Configure(options => (options.SnapshotEvery, options.MaxRecordBytes, options.RequestTimeout, options.HandlerTimeout) =
            (SnapshotEvery, MaxRecordBytes, Wait.Limit, Wait.Limit));

    private static void LetResponsesBeLost(IServiceCollection services)
    {
        if (services.LastOrDefault(service => service.ServiceType == typeof(GrainBook))?.ImplementationFactory is not { } create)
            return;
        services.AddSingleton(provider => new LossyBook(provider.GetRequiredService<IDaybook>()));
        services.AddSingleton(provider =>
        {
            var real = (GrainBook)create(provider);
            return new GrainBook(provider.GetRequiredService<LossyBook>(), real.Options, real.Limits, Scheduler.ThreadPool, real.Time)
            {
                Host = provider.GetRequiredService<IBookHost>(),
            };
        });
    }
}

/// <summary>Holds one call of a grain until the test opens it.</summary>
public sealed class Gate
{
    private TaskCompletionSource _entered = new();
    private TaskCompletionSource _opened = new();

    /// <summary>Starts a call, and waits until it has come to the gate.</summary>
    public async Task<Task<T>> HoldAsync<T>(Func<Task<T>> call)
    {
        (_entered, _opened) = (new(TaskCreationOptions.RunContinuationsAsynchronously), new());
        var held = call();
        await _entered.Task.WaitAsync(Wait.Limit);
        return held;
    }

    public Task PassAsync()
    {
        _entered.SetResult();
        return _opened.Task;
    }

    public void Open() => _opened.SetResult();
}
