using System.Linq.Expressions;
using System.Text.Json;

namespace Daybook.Projections.Queries;

/// <summary>Translates a search for words.</summary>
internal static class QuerySearch
{
    public const int MaxLength = 1000;
    public const int MaxWords = 32;

    public static TranslatedFilter[] Translate(string? text, IEnumerable<LambdaExpression> properties, JsonSerializerOptions json)
    {
        var members = MembersOf(properties, json);
        if (string.IsNullOrWhiteSpace(text))
            return [];
        WellFormed.Check(text, "The text of a search");
        if (text.Length > MaxLength || TextWords.Of([text]).ToArray() is not { Length: <= MaxWords } prefixes)
            throw QueryComparison.Invalid($"a search has at most {MaxLength} characters and {MaxWords} words. Shorten it");
        if (prefixes.Length == 0)
            return [TranslatedFilter.Never];
        bool Test(object document)
        {
            var words = TextWords.Of(members.Select(member => (string?)member.ValueIn(document))).ToList();
            return Array.TrueForAll(prefixes, prefix => words.Exists(word => word.StartsWith(prefix, StringComparison.Ordinal)));
        }
        var term = StoredOf(members) is { } texts ? new QueryTerm.Words(texts, prefixes) : null;
        QueryFilter[] declared = [TranslatedFilter.Mark(["search", .. prefixes]), .. members.SelectMany(member => member.Declared)];
        return [new(declared, [[]], Test, IsExact: term is not null) { Term = term }];
    }

    /// <summary>The texts in one order, however a query or an index lists them.</summary>
    public static QueryMember[] MembersOf(IEnumerable<LambdaExpression> properties, JsonSerializerOptions json)
    {
        QueryMember[] members = [.. properties.Select(property => new QueryLambda(property, json).ToMember())];
        return Array.Find(members, member => member.Form.Type != typeof(string)) is { } other
            ? throw other.Unsupported($"a {other.Form.Type.Name} is not a text. Store its text in a property, and search that")
            : [.. members.OrderBy(member => string.Join('\0', member.Path), StringComparer.Ordinal)];
    }

    /// <summary>Returns null unless the stored JSON has the texts as they are.</summary>
    public static QueryProperty[]? StoredOf(QueryMember[] members) =>
        Array.TrueForAll(members, member => member is { IsStored: true, Form.IsBuiltIn: true })
            ? Array.ConvertAll(members, member => member.Term!.Property)
            : null;
}
