using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Daybook.Projections.Queries;

/// <summary>The definition of an index with many entries for a document, for storage providers: its words, or a list's elements.</summary>
[Experimental("DAYBOOK900")]
public sealed class TermIndex
{
    internal TermIndex(QueryProperty? list, IReadOnlyList<QueryProperty> properties)
    {
        List = list;
        Properties = properties;
    }

    /// <summary>The list whose elements are indexed; null for an index of words.</summary>
    public QueryProperty? List { get; }

    /// <summary>The one indexed property of the elements, or the texts whose words are indexed.</summary>
    public IReadOnlyList<QueryProperty> Properties { get; }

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
        var texts = List is null ? TextWords.Of(Properties.Select(text => JsonConditions.TextAt(document, text)))
            : JsonConditions.At(document, List) is { ValueKind: JsonValueKind.Array } elements
                ? elements.EnumerateArray().Select(element => JsonConditions.TextAt(element, Properties[0])).OfType<string>().Distinct()
                : [];
        var values = texts.Select(text => QueryValue.Parse(text, Properties[0].Kind)).ToList();
        return values.Contains(null) ? null : values.ConvertAll(value => Encode(value!.Value));
    }

    /// <summary>What the index can tell about a query: a matching document has, for each item, an entry with one of its starts.</summary>
    public IEnumerable<IReadOnlyList<byte[]>> StartsFor(QueryPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        byte[] Entry(string text) => Encode(JsonConditions.Parse(text, Properties[0]));
        return plan.Conditions.SelectMany(condition => condition.Term.Conjuncts()).SelectMany(IEnumerable<byte[][]> (term) => term switch
        {
            QueryTerm.Words words when List is null && words.Texts.Count == Properties.Count
                && words.Texts.Zip(Properties).All(pair => pair.First.IsSame(pair.Second)) =>
                words.Prefixes.Select(byte[][] (prefix) => [Entry(prefix)[..^1]]), // without its terminator
            QueryTerm.Has { List.Owner: null } has when List is not null && has.List.Property.IsSame(List)
                && has.Member.IsSame(Properties[0]) => [[.. has.Values.Select(Entry)]],
            _ => [],
        });
    }

    /// <inheritdoc cref="QueryIndex.ToString"/>
    public override string ToString() => $"{(List is null ? "words" : "elements")} of " +
        new QueryIndex([.. (List is null ? Properties : [List, .. Properties]).Select(property => new QuerySort(property, false))]);

    private byte[] Encode(QueryValue value) => QueryIndex.Encode(value, new QuerySort(Properties[0], false));
}
