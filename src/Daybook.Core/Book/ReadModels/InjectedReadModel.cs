using System.Runtime.CompilerServices;
using Daybook.Core.Model;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook;

/// <summary>A read model that a container supplies.</summary>
/// <param name="source">Finds the read models when they are used, which may be long after they were injected.</param>
/// <param name="scope">The tenant whose documents it has; none for all.</param>
internal sealed class InjectedReadModel<TDocument>(Func<ReadModels> source, TenantScope scope = default) : IReadModel<TDocument>
    where TDocument : class
{
    public IReadModel<TDocument> OfSink => Limited(source().Of<TDocument>());

    /// <summary>Lets a container inject the read model, for the book with a key or the one without.</summary>
    public static void Register(IServiceCollection services, string? key = null) => services.AddKeyedSingleton<IReadModel<TDocument>>(
        key, (provider, _) => new InjectedReadModel<TDocument>(provider.GetRequiredKeyedService<Func<ReadModels>>(key)));

    /// <summary>Like <see cref="OfSink"/>, but waits for the first attempt to open the store.</summary>
    public async ValueTask<IReadModel<TDocument>> OpenedAsync(CancellationToken cancellationToken) =>
        Limited(await source().OfAsync<TDocument>(cancellationToken).ConfigureAwait(false));

    public async ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        await (await OpenedAsync(cancellationToken).ConfigureAwait(false)).GetAsync(key, cancellationToken).ConfigureAwait(false);

    public async ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(IReadOnlyCollection<string> keys,
        CancellationToken cancellationToken = default) =>
        await (await OpenedAsync(cancellationToken).ConfigureAwait(false)).GetManyAsync(keys, cancellationToken).ConfigureAwait(false);

    public async IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var model = await OpenedAsync(cancellationToken).ConfigureAwait(false);
        await foreach (var document in model.QueryAsync(from, descending, limit, cancellationToken).ConfigureAwait(false))
            yield return document;
    }

    private IReadModel<TDocument> Limited(IReadModel<TDocument> all) => scope.IsNone ? all : new TenantReadModel<TDocument>(all, scope);
}
