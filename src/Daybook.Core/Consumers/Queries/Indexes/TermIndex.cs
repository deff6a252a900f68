using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Daybook.Projections.Queries;

/// <summary>The definition of an index with many entries for a document, for storage providers: its words, or a list's elements.</summary>
/// <param name="list">The list; null for an index of words.</param>
/// <param name="properties">The one property of the list's elements, or the texts.</param>
[Experimental("DAYBOOK900")]
public sealed class TermIndex(QueryProperty? list, IReadOnlyList<QueryProperty> properties)
{
    /// <summary>The list whose elements are indexed; null for an index of words.</summary>
    public QueryProperty? List => list;

    /// <summary>The one indexed property of the elements, or the texts whose words are indexed.</summary>
    public IReadOnlyList<QueryProperty> Properties => properties;

    /// <inheritdoc cref="QueryIndex.Of"/>
    public static IReadOnlyList<TermIndex> Of<TDocument>(IDocumentProjection<TDocument> projection, JsonSerializerOptions json)
        where TDocument : class
    {
        var indexes = new DocumentIndexes<TDocument>(json);
        (projection as IIndexedProjection<TDocument>)?.DeclareIndexes(indexes);
        return [.. indexes.Terms.DistinctBy(index => index.ToString())];
    }

    /// <summary>Encodes a document's entries as <see cref="QueryIndex.EntryOf"/> does. Returns null if a value has another kind.</summary>
    public IReadOnlyList<byte[]>? EntriesOf(JsonElement document)
    {
        var texts = list is null ? TextWords.Of(properties.Select(text => JsonConditions.TextAt(document, text)))
            : JsonConditions.At(document, list) is { ValueKind: JsonValueKind.Array } elements
                ? elements.EnumerateArray().Select(element => JsonConditions.TextAt(element, properties[0])).OfType<string>().Distinct()
                : [];
        var values = texts.Select(text => QueryValue.Parse(text, properties[0].Kind)).ToList();
        return values.Contains(null) ? null : values.ConvertAll(value => Encode(value!.Value));
    }

    /// <summary>What the index can tell about a query: a matching document has, for each item, an entry with one of its starts.</summary>
    public IEnumerable<IReadOnlyList<byte[]>> StartsFor(QueryPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        byte[] Entry(string text) => Encode(JsonConditions.Parse(text, properties[0]));
        return plan.Conditions.SelectMany(condition => condition.Term.Conjuncts()).SelectMany(IEnumerable<byte[][]> (term) => term switch
        {
            QueryTerm.Words words when list is null && words.Texts.Count == properties.Count
                && words.Texts.Zip(properties).All(pair => pair.First.IsSame(pair.Second)) =>
                words.Prefixes.Select(byte[][] (prefix) => [Entry(prefix)[..^1]]), // without its terminator
            QueryTerm.Has { List.Owner: null } has when list is not null && has.List.Property.IsSame(list)
                && has.Member.IsSame(properties[0]) => [[.. has.Values.Select(Entry)]],
            _ => [],
        });
    }

    /// <inheritdoc cref="QueryIndex.ToString"/>
    public override string ToString() => $"{(list is null ? "words" : "elements")} of " +
        new QueryIndex([.. (list is null ? properties : [list, .. properties]).Select(property => new QuerySort(property, false))]);

    private byte[] Encode(QueryValue value) => QueryIndex.Encode(value, new QuerySort(properties[0], false));
}
