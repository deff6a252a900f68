using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Scheduling;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Model;

/// <summary>
/// Finds a scoped service that a singleton would keep. Containers check that only in Development, and do not tell their lifetimes, so
/// each dependency is resolved in two scopes.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A container keeps the constructors of the classes that it creates.")]
internal sealed class ScopedServices(IServiceProvider one, IServiceProvider other)
{
    private readonly VisitedMembers _seen = new();

    /// <summary>The scoped service that a class is or depends on, directly or through transient services; null if there is none.</summary>
    [Unsupervised("The scopes were only probed, and a failure to dispose of them is logged.")]
    public static Type? NeededBy(Type type, IServiceProvider services, ILogger logger)
    {
        if (services.GetService<IServiceScopeFactory>() is not { } scopes)
            return null;
        var one = scopes.CreateAsyncScope();
        var other = scopes.CreateAsyncScope();
        try
        {
            var search = new ScopedServices(one.ServiceProvider, other.ServiceProvider);
            return search.InConstructorsOf(type) ?? search.Find(type, key: null) ?? CreatedIn(one.ServiceProvider);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // creating the class meets the same failure, and reports it
        }
        finally
        {
            _ = OwnedObjects.ReleaseAsync(one, logger);
            _ = OwnedObjects.ReleaseAsync(other, logger);
        }
    }

    /// <summary>A scoped service that a factory has asked for. Microsoft's container has no public way to show that, so this reads the
    /// table of its scope. Other containers yield null.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the property, only constructors are checked.")]
    private static Type? CreatedIn(IServiceProvider scope) =>
        (scope.GetType().GetProperty("ResolvedServices", BindingFlags.NonPublic | BindingFlags.Instance)?.GetValue(scope) as IDictionary)
        ?.Values.OfType<object>().FirstOrDefault(service => service is not Array)?.GetType();

    private static object[] Resolve(IServiceProvider scope, Type type, object? key) =>
        (key is null ? scope.GetService(type) : (scope as IKeyedServiceProvider)?.GetKeyedService(type, key)) switch
        {
            null or ValueType or IServiceProvider => [],
            IEnumerable all when type is { Name: "IEnumerable`1" } => [.. all.OfType<object>().Where(each => each is not ValueType)],
            var service => [service],
        };

    private Type? InConstructorsOf(Type type) => !_seen.Add(type) ? null : type.GetConstructors().SelectMany(each => each.GetParameters())
        .Select(each => Find(each.ParameterType, each.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key))
        .FirstOrDefault(found => found is not null);

    private Type? Find(Type type, object? key)
    {
        foreach (var (first, again, elsewhere) in Resolve(one, type, key).Zip(Resolve(one, type, key), Resolve(other, type, key)))
        {
            if (first == again && first != elsewhere)
                return type;
            if (first != again && InConstructorsOf(first.GetType()) is { } inner)
                return inner;
        }
        return null;
    }
}
