namespace Daybook.Projections;

/// <summary>One numbered page of a query's results, with their total count.</summary>
/// <typeparam name="TDocument">The document type, or what the query selects.</typeparam>
/// <param name="Items">The documents with their keys, in the order of the query. A page after the last one has none.</param>
/// <param name="Number">The page number, from 1.</param>
/// <param name="Size">The maximum number of documents on a page.</param>
/// <param name="TotalCount">The number of matching documents on all pages.</param>
public sealed record NumberedPage<TDocument>(IReadOnlyList<KeyValuePair<string, TDocument>> Items, int Number, int Size, long TotalCount)
{
    /// <summary>The number of pages; 0 if no document matches.</summary>
    public long PageCount => (TotalCount + Size - 1) / Size;

    /// <summary>Whether another page follows this one.</summary>
    public bool HasNext => Number < PageCount;
}
