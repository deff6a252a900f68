using System.Runtime.CompilerServices;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook;

/// <summary>A read model that a container supplies.</summary>
/// <param name="source">Finds the read models when they are used, which may be long after they were injected.</param>
internal sealed class InjectedReadModel<TDocument>(Func<ReadModels> source) : IReadModel<TDocument>
    where TDocument : class
{
    public IReadModel<TDocument> OfSink => source().Of<TDocument>();

    /// <summary>Lets a container inject the read model, for the book with a key or the one without.</summary>
    public static void Register(IServiceCollection services, string? key = null) => services.AddKeyedSingleton<IReadModel<TDocument>>(
        key, (provider, _) => new InjectedReadModel<TDocument>(provider.GetRequiredKeyedService<Func<ReadModels>>(key)));

    /// <summary>Like <see cref="OfSink"/>, but waits for the first attempt to open the store.</summary>
    public ValueTask<IReadModel<TDocument>> OpenedAsync(CancellationToken cancellationToken) =>
        source().OfAsync<TDocument>(cancellationToken);

    public async ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        await (await source().OfAsync<TDocument>(cancellationToken).ConfigureAwait(false)).GetAsync(key,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(IReadOnlyCollection<string> keys,
        CancellationToken cancellationToken = default) =>
        await (await source().OfAsync<TDocument>(cancellationToken).ConfigureAwait(false)).GetManyAsync(keys,
            cancellationToken).ConfigureAwait(false);

    public async IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var model = await source().OfAsync<TDocument>(cancellationToken).ConfigureAwait(false);
        await foreach (var document in model.QueryAsync(from, descending, limit, cancellationToken).ConfigureAwait(false))
            yield return document;
    }
}
