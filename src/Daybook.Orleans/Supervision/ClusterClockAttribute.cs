using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Daybook.Orleans.Supervision;

/// <summary>
/// Injects the clock that the cluster runs on: the system's, even if a test has replaced the host's <see cref="TimeProvider"/>. On a test's
/// clock, silos would wait for each other until it moves, and then declare each other dead. Only the book and grains follow that clock.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class ClusterClockAttribute() : FromKeyedServicesAttribute(TimeProviderNames.Membership)
{
    /// <summary>The parts of Orleans that an application does not see. Their loops spin inside the call that advances a fake clock, if it
    /// stops less than a millisecond before their time.</summary>
    private static readonly string[] s_areas =
    [
        TimeProviderNames.Membership, TimeProviderNames.Messaging, TimeProviderNames.SystemTimers, TimeProviderNames.GrainDirectory,
        TimeProviderNames.ActivationManagement,
    ];

    /// <summary>A clock that the application registers for one of these areas takes precedence.</summary>
    public static void AddTo(IServiceCollection services)
    {
        foreach (var area in s_areas)
            services.TryAddKeyedSingleton(area, TimeProvider.System);
    }

    public static TimeProvider In(IServiceProvider services) =>
        services.GetRequiredKeyedService<TimeProvider>(TimeProviderNames.Membership);
}
