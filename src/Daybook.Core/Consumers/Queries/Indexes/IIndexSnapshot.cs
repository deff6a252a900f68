using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections.Queries;

/// <summary>The documents and indexes of a read model at one moment, for a sink that stores the entries of its indexes itself.</summary>
/// <typeparam name="TDocument">The document type.</typeparam>
[Experimental("DAYBOOK900")]
public interface IIndexSnapshot<TDocument>
    where TDocument : class
{
    /// <summary>The indexes that have an entry for every document.</summary>
    IReadOnlyList<QueryIndex> Complete { get; }

    /// <summary>The documents in a range, by entry and then by key.</summary>
    IEnumerable<KeyValuePair<string, TDocument>> Read(IndexRange range);

    /// <summary>Whether a range has at most that many entries. It reads no more than those, and no documents.</summary>
    bool HasAtMost(IndexRange range, int count);

    /// <summary>Whether at most the given number of document keys start with a prefix.</summary>
    bool HasAtMost(string keyPrefix, int count);
}
