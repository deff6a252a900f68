using System.Runtime.CompilerServices;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Projections.Queries;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook;

/// <summary>A read model that a container supplies.</summary>
/// <param name="source">Finds the read models when they are used, which may be long after they were injected.</param>
/// <param name="scope">Finds the tenant of a call; none for the documents of all.</param>
/// <param name="acceptsStoredKeys">See <see cref="TenantReadModel{TDocument}"/>.</param>
internal sealed class InjectedReadModel<TDocument>(Func<ReadModels> source, Func<TenantScope> scope, bool acceptsStoredKeys)
    : IReadModel<TDocument>
    where TDocument : class
{
    private bool IsStale { get; init; }

    /// <summary>In a scope it is this object, so that a singleton that keeps it does not keep its first caller's tenant.</summary>
    public IReadModel<TDocument> OfSink
    {
        get
        {
            NoteRead();
            return scope().IsNone ? Chosen(source().Of<TDocument>()).OfSink : this;
        }
    }

    public CursorKey Cursors => source().Plan.Site.Cursors;

    public ReadModels Models => source();

    public TenantScope Scope => scope();

    /// <summary>Lets a container inject the read model, for the book with a key or the one without.</summary>
    public static void Register(IServiceCollection services, string? key = null) =>
        services.AddKeyedSingleton<IReadModel<TDocument>>(key, (provider, _) => new InjectedReadModel<TDocument>(
            provider.GetRequiredKeyedService<Func<ReadModels>>(key), provider.GetRequiredKeyedService<Func<TenantScope>>(key),
            acceptsStoredKeys: true));

    /// <summary>The read model in the scope of the call. It waits for the first attempt to open the store.</summary>
    public ValueTask<IReadModel<TDocument>> OpenedAsync(CancellationToken cancellationToken) => OpenedAsync(scope(), cancellationToken);

    public ReadSource SourceIn(TenantScope tenant) => new(source(), typeof(TDocument), tenant);

    /// <summary>Adds the read model to the <see cref="ReadTrail"/> of the call, if there is one.</summary>
    public void NoteRead() => ReadTrail.Current?.Add(SourceIn(scope()));

    /// <summary>The same read model for later calls, which keep the scope of this one.</summary>
    public InjectedReadModel<TDocument> InCurrentScope()
    {
        var tenant = scope();
        return new(source, () => tenant, acceptsStoredKeys) { IsStale = IsStale };
    }

    public IReadModel<TDocument> AllowStale() => new InjectedReadModel<TDocument>(source, scope, acceptsStoredKeys) { IsStale = true };

    public async ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        await (await OpenedAsync(cancellationToken).ConfigureAwait(false)).GetAsync(key, cancellationToken).ConfigureAwait(false);

    public async ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(IReadOnlyCollection<string> keys,
        CancellationToken cancellationToken = default) =>
        await (await OpenedAsync(cancellationToken).ConfigureAwait(false)).GetManyAsync(keys, cancellationToken).ConfigureAwait(false);

    /// <summary>The scope is that of the call, wherever the result is enumerated.</summary>
    public IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
        QueryAsync(scope(), from, descending, limit, cancellationToken);

    private async IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        TenantScope tenant, string? from, bool descending, int limit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Cursors.Offer();
        var model = await OpenedAsync(tenant, cancellationToken).ConfigureAwait(false);
        await foreach (var document in model.QueryAsync(from, descending, limit, cancellationToken).ConfigureAwait(false))
            yield return document;
    }

    private async ValueTask<IReadModel<TDocument>> OpenedAsync(TenantScope tenant, CancellationToken cancellationToken)
    {
        var model = await source().OfAsync<TDocument>(cancellationToken).ConfigureAwait(false);
        ReadTrail.Current?.Add(SourceIn(tenant));
        return TenantReadModel<TDocument>.Of(Chosen(model), tenant, acceptsStoredKeys);
    }

    private IReadModel<TDocument> Chosen(IReadModel<TDocument> model) => IsStale ? model.AllowStale() : model;
}
