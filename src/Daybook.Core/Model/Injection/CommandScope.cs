using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Model;

/// <summary>The DI scope that the scoped behaviors and the preparation of one command share.</summary>
/// <param name="objects">Has the singletons.</param>
/// <param name="scope">A scope of the host's container; null if there is no container. Plugins have no scoped classes.</param>
internal sealed class CommandScope(InjectedObjects objects, AsyncServiceScope? scope) : IInjectedObjects, IAsyncDisposable
{
    public ValueTask<T> UseAsync<T>(InjectedClass injected, Func<object, ValueTask<T>> use) =>
        injected.IsScoped ? injected.UseOnceAsync(scope?.ServiceProvider, objects.Logger, use) : objects.UseAsync(injected, use);

    /// <summary>Never throws, because the command may have taken effect.</summary>
    public ValueTask DisposeAsync() => scope is { } own ? new(OwnedObjects.ReleaseAsync(own, objects.Logger)) : default;
}
