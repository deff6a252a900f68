using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Plugins;

/// <summary>The container of one version of a plugin. It is made when the first object is, which is after the book was.</summary>
/// <param name="own">What the plugin has registered.</param>
/// <param name="host">What it may use of the host. It is not disposed with the container.</param>
internal sealed class PluginServices(IServiceCollection own, PluginHost host) : IServiceProvider, IAsyncDisposable
{
    private readonly Lazy<ServiceProvider> _container = new(() => Make(own, host));

    public object? GetService(Type serviceType) => _container.Value.GetService(serviceType);

    public ValueTask DisposeAsync() => _container.IsValueCreated ? _container.Value.DisposeAsync() : default;

    private static ServiceProvider Make(IServiceCollection own, PluginHost host)
    {
        var services = new ServiceCollection()
            .AddSingleton<IDaybook>(host.Book).AddSingleton(host.Time).AddSingleton(host.Logging)
                .AddSingleton(typeof(ILogger<>), typeof(Logger<>));
        foreach (var shared in host.Options.SharedServices)
            services.AddSingleton(shared, host.Services?.GetService(shared) ?? throw new DaybookException(ErrorCode.InvalidArgument,
                $"The host has no service '{shared}', which {nameof(PluginOptions)}.{nameof(PluginOptions.SharedServices)} names."));
        foreach (var service in own)
            services.Add(service);
        return services.BuildServiceProvider();
    }
}
