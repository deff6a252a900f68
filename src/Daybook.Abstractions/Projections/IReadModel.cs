namespace Daybook.Projections;

/// <summary>Queries a read model: the documents that a projection builds from events, such as one balance per account.</summary>
/// <remarks>
/// The documents reflect each partition's events up to some position. Each query sees a consistent snapshot, but separate calls may see
/// different ones. In a book, a read fails with <see cref="ErrorCode.Unavailable"/> until the version has caught up.
/// <para>It reads one version of the projection.</para>
/// </remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
/// <example>
/// <code>
/// // Inject IReadModel&lt;Balance&gt;, or call ReadModel&lt;Balance&gt;() on a Book that you opened.
/// var balance = await balances.GetAsync("account/alice");
/// </code>
/// </example>
public interface IReadModel<TDocument>
    where TDocument : class
{
    /// <summary>
    /// This read model as its database provider implements it, without Daybook's wrappers. Use it for database-specific features. The
    /// default implementation returns this instance.
    /// </summary>
    /// <remarks>A read model that is limited to one tenant returns itself.</remarks>
    IReadModel<TDocument> OfSink => this;

    /// <summary>Returns the document with the given key, or null if there is none.</summary>
    ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Reads several documents in one query, by their keys. Keys without a document are left out.</summary>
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

    /// <summary>Reads a range of documents in key order, by Unicode code point.</summary>
    /// <param name="from">The key to start at, inclusive, or null to start at the beginning.</param>
    /// <param name="descending">Whether to read in descending order. <paramref name="from"/> is then the highest key.</param>
    /// <param name="limit">The maximum number of documents.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default);
}
