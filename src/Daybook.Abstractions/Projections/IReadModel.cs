namespace Daybook.Projections;

/// <summary>Queries a read model: the documents that a projection builds from events, such as one balance per account.</summary>
/// <remarks>
/// In a book, a query is current: it includes every command that was acknowledged before it began, in any process. If that is not possible,
/// it fails with <see cref="ErrorCode.Unavailable"/> or <see cref="ErrorCode.OtherBook"/>. Each query sees a consistent snapshot, but
/// separate calls may see different ones.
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

    /// <summary>
    /// Returns the same read model for queries that may lack recent commands. They do not wait for the projection or for the owners of the
    /// book, so they also work while the projection is parked or paused. The default implementation returns this instance.
    /// </summary>
    /// <remarks>They still wait, and then fail, while the read model is being built, or is behind another of its versions.</remarks>
    IReadModel<TDocument> AllowStale() => this;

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
