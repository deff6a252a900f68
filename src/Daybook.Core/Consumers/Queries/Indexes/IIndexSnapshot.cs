using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections.Queries;

/// <summary>
/// A consistent snapshot of a read model's documents and indexes, for storage providers that maintain index entries themselves.
/// </summary>
/// <typeparam name="TDocument">The document type.</typeparam>
[Experimental("DAYBOOK900")]
public interface IIndexSnapshot<TDocument>
    where TDocument : class
{
    /// <summary>The indexes that are fully built, with an entry for every document.</summary>
    IReadOnlyList<QueryIndex> Complete { get; }

    /// <summary>Reads the documents in an index range, ordered by index entry and then by key.</summary>
    IEnumerable<KeyValuePair<string, TDocument>> Read(IndexRange range);

    /// <summary>Returns whether an index range has at most <paramref name="count"/> entries.</summary>
    /// <remarks>It reads no more entries than that, and no documents.</remarks>
    bool HasAtMost(IndexRange range, int count);

    /// <summary>Whether at most the given number of document keys start with a prefix.</summary>
    bool HasAtMost(string keyPrefix, int count);
}
