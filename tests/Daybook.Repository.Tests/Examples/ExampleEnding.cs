using System.Net;
using Daybook.Tiering;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace Daybook.Repository.Tests.Examples;

/// <summary>
/// Runs in the child process, after a page's statements. It starts and stops each host that they have not started, and opens and closes
/// each book that they have only configured. It does so one at a time, since they may share a folder. Only the silos of a cluster run
/// until the end, so that clients can connect to them.
/// </summary>
public static class ExampleEnding
{
    private static readonly List<Func<Task>> s_steps = [];
    private static readonly Dictionary<IHostApplicationBuilder, IHost> s_built = [];
    private static readonly HashSet<IHost> s_started = [];
    private static readonly List<IHost> s_silos = [];

    public static DaybookBuilder OpenLater(DaybookBuilder builder)
    {
        s_steps.Add(async () =>
        {
            await using var book = await builder.OpenAsync();
        });
        return builder;
    }

    /// <summary>Opens a book of a page's types. A page need not show every registration, or the state of every event.</summary>
    public static void CheckLater(DaybookBuilder builder) => s_steps.Add(async () =>
    {
        try
        {
            await using var book = await builder.OpenAsync();
        }
        catch (DaybookException e) when (e.Message.Split('\n').All(IsAboutOmission))
        {
        }

        static bool IsAboutOmission(string line) => line.StartsWith("The model has", StringComparison.Ordinal)
            || line.Contains("No state takes", StringComparison.Ordinal) || line.Contains("would never run", StringComparison.Ordinal);
    });

    /// <summary>An under-store connects only when it is used, and a short program offloads nothing.</summary>
    public static IUnderStore WriteLater(IUnderStore store)
    {
        s_steps.Add(async () => await store.PutAsync($"example-{Guid.NewGuid():N}", new byte[] { 1 }));
        return store;
    }

    public static ISiloBuilder OnLoopback(ISiloBuilder silo, int siloPort, int gatewayPort)
    {
        silo.Services.AddSingleton(new ClusterMember());
        silo.Services.PostConfigure<EndpointOptions>(options =>
        {
            options.SiloListeningEndpoint = new(IPAddress.Loopback, siloPort);
            options.GatewayListeningEndpoint = new(IPAddress.Loopback, gatewayPort);
        });
        return silo.Configure<EndpointOptions>(options =>
            (options.AdvertisedIPAddress, options.SiloPort, options.GatewayPort) = (IPAddress.Loopback, siloPort, gatewayPort));
    }

    public static WebApplicationBuilder StartLater(WebApplicationBuilder builder) => StartLater(builder, builder.Build);

    public static HostApplicationBuilder StartLater(HostApplicationBuilder builder) => StartLater(builder, builder.Build);

    public static WebApplication Build(WebApplicationBuilder builder) => Built(builder, builder.Build());

    public static IHost Build(HostApplicationBuilder builder) => Built(builder, builder.Build());

    public static async Task RunAsync()
    {
        // The runtime would silently take a later version than the one that the program was compiled for.
        var compiledFor = typeof(ExampleEnding).Assembly.GetReferencedAssemblies().Single(name => name.Name == "Daybook.Core");
        Assert.Equal(compiledFor.Version, typeof(DaybookBuilder).Assembly.GetName().Version);
        foreach (var step in s_steps)
            await step();
        foreach (var silo in s_silos)
            await StopAsync(silo);
    }

    private static T StartLater<T>(T builder, Func<IHost> build)
        where T : IHostApplicationBuilder
    {
        s_steps.Add(() => StartAndStopAsync(s_built.GetValueOrDefault(builder) ?? build()));
        return builder;
    }

    private static T Built<T>(IHostApplicationBuilder builder, T host)
        where T : IHost
    {
        s_built.Add(builder, host);
        host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() => s_started.Add(host));
        return host;
    }

    private static async Task StartAndStopAsync(IHost host)
    {
        if (s_started.Contains(host))
            return;
        await host.StartAsync();
        var keyed = host.Services.GetKeyedServices<IBookStatus>(KeyedService.AnyKey);
        foreach (var book in host.Services.GetServices<IBookStatus>().Concat(keyed))
        {
            await book.ReadyAsync();
            Assert.Null(book.ReadModelsError);
        }
        _ = host.Services.GetService<EndpointDataSource>()?.Endpoints; // ASP.NET Core checks them only on first use
        if (host.Services.GetService<ClusterMember>() is null)
            await StopAsync(host);
        else
            s_silos.Add(host);
    }

    private static async Task StopAsync(IHost host)
    {
        await host.StopAsync();
        await ((IAsyncDisposable)host).DisposeAsync();
    }

    private sealed class ClusterMember;
}
