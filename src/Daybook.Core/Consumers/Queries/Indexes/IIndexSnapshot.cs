using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections.Queries;

/// <summary>
/// A point-in-time view of a read model's documents and indexes, used to run a query. Implement it in a custom read model store that
/// maintains its own indexes.
/// </summary>
/// <typeparam name="TDocument">The document type.</typeparam>
[Experimental("DAYBOOK900")]
public interface IIndexSnapshot<TDocument>
    where TDocument : class
{
    /// <summary>The indexes that are fully built, with an entry for every document.</summary>
    IReadOnlyList<QueryIndex> Complete { get; }

    /// <summary>Reads the documents whose indexed values are in the given range, in index order and then by document key.</summary>
    IEnumerable<KeyValuePair<string, TDocument>> Read(IndexRange range);

    /// <summary>Looks a query up in the complete <see cref="TermIndex"/>es.</summary>
    /// <returns>The keys of all documents that may match; null, the default, if no such index helps.</returns>
    IReadOnlyCollection<string>? KeysFor(QueryPlan plan) => null;

    /// <summary>Reads the documents of keys that <see cref="KeysFor"/> has returned, as they are enumerated.</summary>
    IEnumerable<KeyValuePair<string, TDocument>> Read(IEnumerable<string> keys) => throw new NotSupportedException();

    /// <summary>Returns whether an index range has at most <paramref name="count"/> entries.</summary>
    /// <remarks>It reads no more entries than that, and no documents.</remarks>
    bool HasAtMost(IndexRange range, int count);

    /// <summary>
    /// Returns whether the read model has at most <paramref name="count"/> documents whose keys start with <paramref name="keyPrefix"/>.
    /// </summary>
    bool HasAtMost(string keyPrefix, int count);
}
