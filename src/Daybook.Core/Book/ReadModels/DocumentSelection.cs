namespace Daybook.Projections;

/// <summary>A query whose pages hold a result for each document, see <see cref="DocumentQuery{TDocument}.Select"/> and
/// <see cref="DocumentQuery{TDocument}.Join"/>.</summary>
/// <typeparam name="TDocument">The document type.</typeparam>
/// <typeparam name="TResult">What a page holds for each document.</typeparam>
public sealed class DocumentSelection<TDocument, TResult>
    where TDocument : class
{
    private readonly DocumentQuery<TDocument> _query;
    private readonly Func<TDocument[], CancellationToken, ValueTask<IEnumerable<TResult>>> _results;

    internal DocumentSelection(
        DocumentQuery<TDocument> query, Func<TDocument[], CancellationToken, ValueTask<IEnumerable<TResult>>> results)
    {
        _query = query;
        _results = results;
    }

    /// <inheritdoc cref="DocumentQuery{TDocument}.PageAsync"/>
    public async ValueTask<DocumentPage<TResult>> PageAsync(int size, string? cursor = null, CancellationToken cancellationToken = default)
    {
        var page = await _query.PageAsync(size, cursor, cancellationToken).ConfigureAwait(false);
        return new(await ResultsAsync(page.Items, cancellationToken).ConfigureAwait(false), page.Next);
    }

    /// <inheritdoc cref="DocumentQuery{TDocument}.NumberedPageAsync"/>
    public async ValueTask<NumberedPage<TResult>> NumberedPageAsync(int number, int size, CancellationToken cancellationToken = default)
    {
        var page = await _query.NumberedPageAsync(number, size, cancellationToken).ConfigureAwait(false);
        return new(await ResultsAsync(page.Items, cancellationToken).ConfigureAwait(false), number, size, page.TotalCount);
    }

    private async ValueTask<KeyValuePair<string, TResult>[]> ResultsAsync(
        IReadOnlyList<KeyValuePair<string, TDocument>> items, CancellationToken cancellationToken)
    {
        var results = await _results([.. items.Select(item => item.Value)], cancellationToken).ConfigureAwait(false);
        return [.. items.Zip(results, (item, result) => KeyValuePair.Create(item.Key, result))];
    }
}
