using System.Runtime.CompilerServices;
using Daybook.Projections;

namespace Daybook;

/// <summary>Finds read models when they are used, which may be long after they were injected.</summary>
internal interface IReadModelSource
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: the book is not open.</exception>
    ReadModels ReadModels { get; }

    /// <inheritdoc cref="ReadModels.Builds"/>
    ISupervisedSink? Builds => ReadModels.Builds;
}

/// <summary>A read model that a container supplies.</summary>
internal sealed class InjectedReadModel<TDocument>(IReadModelSource source) : IReadModel<TDocument>
    where TDocument : class
{
    public IReadModel<TDocument> OfSink => source.ReadModels.Of<TDocument>();

    public async ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        await (await source.ReadModels.OfAsync<TDocument>(cancellationToken).ConfigureAwait(false)).GetAsync(key,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(IReadOnlyCollection<string> keys,
        CancellationToken cancellationToken = default) =>
        await (await source.ReadModels.OfAsync<TDocument>(cancellationToken).ConfigureAwait(false)).GetManyAsync(keys,
            cancellationToken).ConfigureAwait(false);

    public async IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var model = await source.ReadModels.OfAsync<TDocument>(cancellationToken).ConfigureAwait(false);
        await foreach (var document in model.QueryAsync(from, descending, limit, cancellationToken).ConfigureAwait(false))
            yield return document;
    }
}
