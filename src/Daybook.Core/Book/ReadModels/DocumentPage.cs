namespace Daybook.Projections;

/// <summary>One page of a query's results.</summary>
/// <remarks>The cursor needs no escaping in a URL. It holds the last item's key and sort values, encrypted from level 0.7.0 on.</remarks>
/// <typeparam name="TDocument">The document type, or what the query selects.</typeparam>
/// <param name="Items">The documents with their keys, in the order of the query.</param>
/// <param name="Next">The cursor for the next page; null on the last page.</param>
public sealed record DocumentPage<TDocument>(IReadOnlyList<KeyValuePair<string, TDocument>> Items, string? Next);
