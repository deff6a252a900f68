using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook;

/// <summary>Registers <see cref="IReadModel{TDocument}"/>.</summary>
internal static class ReadModelRegistration
{
    /// <param name="services">The container.</param>
    /// <param name="key">The key of their book; null where it has none.</param>
    public static void Add<TDocument>(IServiceCollection services, string? key = null)
        where TDocument : class =>
        services.AddKeyedSingleton<IReadModel<TDocument>>(
            key, (provider, _) => new InjectedReadModel<TDocument>(provider.GetRequiredKeyedService<Func<ReadModels>>(key)));
}
