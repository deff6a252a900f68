using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Testing.Scenarios;

/// <summary>
/// The container of a scenario: the application's services, and what a host would add. If the application's container has a book itself,
/// the scenario's services win, so that the real book is never used.
/// </summary>
/// <param name="own">The scenario's instances and factories.</param>
/// <param name="application">Null if there is none.</param>
internal sealed class ScenarioServices(IServiceCollection own, IServiceProvider? application)
    : IKeyedServiceProvider, IServiceProviderIsKeyedService, IServiceScopeFactory
{
    private readonly bool _prefersOwn = application?.GetService<IServiceProviderIsService>()?.IsService(typeof(IBookHost)) == true;

    public object? GetService(Type serviceType) => IsThis(serviceType) ? this
        : (_prefersOwn ? Own(serviceType) : null) ?? application?.GetService(serviceType) ?? Own(serviceType) ?? Logger(serviceType);

    public object? GetKeyedService(Type serviceType, object? serviceKey) => serviceKey is null ? GetService(serviceType)
        : (application as IKeyedServiceProvider)?.GetKeyedService(serviceType, serviceKey);

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) => GetKeyedService(serviceType, serviceKey)
        ?? throw new InvalidOperationException($"No service of type '{serviceType}' is registered with the key '{serviceKey}'.");

    public bool IsService(Type serviceType) => application?.GetService<IServiceProviderIsService>()?.IsService(serviceType) == true
        || GetService(serviceType) is not null;

    public bool IsKeyedService(Type serviceType, object? serviceKey) => serviceKey is null ? IsService(serviceType)
        : application?.GetService<IServiceProviderIsKeyedService>()?.IsKeyedService(serviceType, serviceKey)
            ?? GetKeyedService(serviceType, serviceKey) is not null;

    public IServiceScope CreateScope()
    {
        var inner = application?.GetService<IServiceScopeFactory>()?.CreateAsyncScope();
        return new Scope(inner is { } scope ? new ScenarioServices(own, scope.ServiceProvider) : this, inner);
    }

    private static bool IsThis(Type type) => type != typeof(object) && type.IsAssignableFrom(typeof(ScenarioServices));

    private static object? Logger(Type type) => type.IsConstructedGenericType && type.GetGenericTypeDefinition() == typeof(ILogger<>)
        ? Activator.CreateInstance(typeof(NullLogger<>).MakeGenericType(type.GenericTypeArguments))
        : null;

    private object? Own(Type type) => own.LastOrDefault(service => service.ServiceType == type) is { } found
        ? found.ImplementationInstance ?? found.ImplementationFactory!(this)
        : null;

    private sealed class Scope(IServiceProvider services, AsyncServiceScope? inner) : IServiceScope, IAsyncDisposable
    {
        public IServiceProvider ServiceProvider => services;

        public void Dispose() => inner?.Dispose();

        public ValueTask DisposeAsync() => inner?.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
