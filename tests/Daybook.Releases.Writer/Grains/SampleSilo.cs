using System.Net;
using System.Net.Sockets;
using System.Runtime.Loader;
using Daybook.Hosting;
using Daybook.Orleans;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace Daybook.Releases.Grains;

/// <summary>A silo in this process that hosts a book, and keeps the states and events of its grains there.</summary>
internal sealed class SampleSilo(IHost host) : IAsyncDisposable
{
    public IDaybook Book => host.Services.GetRequiredService<IDaybook>();

    private IGrainFactory Grains => host.Services.GetRequiredService<IGrainFactory>();

    /// <param name="book">Configures the book.</param>
    /// <param name="port">A port of the loopback address; null lets the system choose one.</param>
    public static async Task<SampleSilo> StartAsync(Action<DaybookBuilder> book, int? port)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.UseOrleans(silo => silo
            .UseLocalhostClustering(port ?? AnyPort(), gatewayPort: 0)
            .Configure<SiloMessagingOptions>(options => options.ResponseTimeout = TimeSpan.FromMinutes(5))
            .AddDaybookGrainStorageAsDefault()
            .AddDaybookGrainStorage(NoteGrain.Provider)
            .AddDaybookLogConsistencyProviderAsDefault());
        builder.AddDaybook(book);
        IgnoreOtherLoadContexts(builder.Services);
        var host = builder.Build();
        await host.StartAsync();
        return new SampleSilo(host);
    }

    public INoteGrain Note(string key) => Grains.GetGrain<INoteGrain>(key);

    public ICartGrain Cart(string key) => Grains.GetGrain<ICartGrain>(key);

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }

    /// <summary>Orleans registers the grains of all loaded assemblies. The tool's <c>--app</c> may have loaded this one again.</summary>
    private static void IgnoreOtherLoadContexts(IServiceCollection services)
    {
        var foreign = services.Where(service => service.ImplementationType is { } type
            && AssemblyLoadContext.GetLoadContext(type.Assembly) != AssemblyLoadContext.Default);
        foreign.ToList().ForEach(service => services.Remove(service));
    }

    private static int AnyPort()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }
}
