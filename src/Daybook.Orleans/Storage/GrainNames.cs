using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.EventSourcing;
using Orleans.Metadata;
using Orleans.Providers;

namespace Daybook.Orleans.Storage;

/// <summary>One of Daybook's providers in a silo.</summary>
/// <param name="Name">The name by which grains choose it.</param>
/// <param name="IsLog">Whether it is a log-consistency provider, and not a storage provider.</param>
internal sealed record GrainProvider(string Name, bool IsLog);

/// <summary>Lists the names that a silo's grain classes contribute to their streams, so that the book can report a rename.</summary>
internal static class GrainNames
{
    private const string Default = ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME;

    /// <returns>Each grain class with its type, followed by the name and provider of a state. Books record these texts.</returns>
    public static List<(string Class, string Name)> Of(IServiceProvider services)
    {
        var providers = services.GetServices<GrainProvider>().ToHashSet();
        if (providers.Count == 0)
            return [];
        var types = services.GetRequiredService<GrainTypeResolver>();
        return
        [
            .. from grain in services.GetRequiredService<IOptions<GrainTypeOptions>>().Value.Classes
               from stored in StoredBy(grain)
               where providers.Contains(stored.Provider)
               let state = stored.Provider.IsLog ? "" : $"/{stored.State}/{stored.Provider.Name}"
               select (grain.Name, $"{types.GetGrainType(grain)}{state}"),
        ];
    }

    private static IEnumerable<(GrainProvider Provider, string? State)> StoredBy(Type grain)
    {
        if (grain.IsAssignableTo(typeof(ILogConsistencyProtocolParticipant)))
            yield return (new(grain.GetCustomAttribute<LogConsistencyProviderAttribute>()?.ProviderName ?? Default, IsLog: true), null);
        if (HasOwnState(grain))
            yield return (new(grain.GetCustomAttribute<StorageProviderAttribute>()?.ProviderName ?? Default, IsLog: false), "state");
        foreach (var parameter in grain.GetConstructors().SelectMany(constructor => constructor.GetParameters()))
        {
            if (parameter.GetCustomAttribute<PersistentStateAttribute>() is not { } state)
                continue;
            var provider = string.IsNullOrWhiteSpace(state.StorageName) ? Default : state.StorageName;
            yield return (new(provider, IsLog: false), string.IsNullOrEmpty(state.StateName) ? parameter.Name : state.StateName);
        }
    }

    private static bool HasOwnState(Type? grain) =>
        grain is not null && ((grain.IsGenericType && grain.GetGenericTypeDefinition() == typeof(Grain<>)) || HasOwnState(grain.BaseType));
}
