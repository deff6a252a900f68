namespace Daybook.Projections;

/// <summary>
/// Reads the documents of one version of a projection: the fold of a prefix of every partition. A query sees one moment; two calls may
/// see two. In a book, a read fails with <see cref="ErrorCode.Unavailable"/> until the version has caught up.
/// </summary>
/// <typeparam name="TDocument">The document type.</typeparam>
public interface IReadModel<TDocument>
    where TDocument : class
{
    /// <summary>The sink's own read model, for what only that kind of sink can do. Default: this one.</summary>
    IReadModel<TDocument> OfSink => this;

    /// <summary>One document; null when there is none.</summary>
    ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Several documents in one query, by their keys. Keys without a document are left out.</summary>
    async ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(IReadOnlyCollection<string> keys,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(keys);
        var found = new Dictionary<string, TDocument>(StringComparer.Ordinal);
        foreach (var key in keys)
        {
            if (await GetAsync(key, cancellationToken).ConfigureAwait(false) is { } document)
                found[key] = document;
        }
        return found;
    }

    /// <summary>All documents whose key lies in a range, in the order of their keys by Unicode code point.</summary>
    /// <param name="from">The least key, included; null for the first.</param>
    /// <param name="descending">From the greatest key down; <paramref name="from"/> is then the greatest, included.</param>
    /// <param name="limit">The most documents.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default);
}
