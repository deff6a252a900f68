using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Daybook.Marten;

/// <summary>Finds the members in which two states differ. It compares JSON, and uses the state's type only to recognize sets.</summary>
internal static class MemberDifferences
{
    private const int MostMembers = 5;
    private const int MostCharacters = 80;
    private const string TypeName = "$type"; // differs between two classes of one aggregate

    /// <param name="inMarten">Marten's state.</param>
    /// <param name="inBook">The book's state.</param>
    /// <param name="type">The type of the book's state.</param>
    /// <param name="onlyCommon">Whether to skip the state's own members that only one side has.</param>
    /// <returns>A text for each of the first differences; null if skipping left nothing to compare.</returns>
    public static List<string>? Find(string inMarten, string inBook, Type type, bool onlyCommon)
    {
        var marten = Parse(inMarten);
        var book = Parse(inBook);
        if (onlyCommon && marten is JsonObject left && book is JsonObject right)
        {
            var common = Names(left).Intersect(Names(right)).Where(name => name != TypeName).ToList();
            return common.Count == 0 ? null : [.. InMembers(left, right, common, type, "").Take(MostMembers)];
        }
        return [.. In(marten, book, type, "").Take(MostMembers)];
    }

    /// <summary>An inline projection can run before its events have versions. It then stores 0 where a live aggregation has one.</summary>
    /// <returns>The document, with the aggregation's value in each of its own members that is 0.</returns>
    public static string WithVersions(string document, string? aggregated)
    {
        if (aggregated is null || Parse(document) is not JsonObject stored || Parse(aggregated) is not JsonObject live)
            return document;
        foreach (var (name, value) in live.Where(member => stored[member.Key] is JsonValue own && own.TryGetValue(out long n) && n == 0))
            stored[name] = value?.DeepClone();
        return stored.ToJsonString();
    }

    private static IEnumerable<string> In(JsonNode? marten, JsonNode? book, Type? type, string path) => (marten, book) switch
    {
        (JsonObject left, JsonObject right) => InMembers(left, right, Names(left).Union(Names(right)), type, path),
        (JsonArray left, JsonArray right) when left.Count == right.Count && !IsSet(type) => Enumerable.Range(0, left.Count)
            .SelectMany(i => In(left[i], right[i], ItemOf(type), string.Create(CultureInfo.InvariantCulture, $"{path}[{i}]"))),
        (JsonArray left, JsonArray right) when left.Count == right.Count && HaveSameItems(left, right, ItemOf(type)) => [],
        _ when JsonNode.DeepEquals(marten, book) || AreSameTime(marten, book) => [],
        _ => [$"{(path.Length == 0 ? "The state" : path)} is {Text(marten)} in Marten, and {Text(book)} in the book"],
    };

    private static IEnumerable<string> InMembers(JsonObject marten, JsonObject book, IEnumerable<string> names, Type? type, string path) =>
        names.SelectMany(name => In(marten[name], book[name], MemberOf(type, name), path.Length == 0 ? name : $"{path}.{name}"));

    /// <summary>An inline projection sees an event's time before PostgreSQL cuts it to microseconds.</summary>
    private static bool AreSameTime(JsonNode? marten, JsonNode? book) =>
        marten is JsonValue left && left.TryGetValue(out DateTimeOffset one)
        && book is JsonValue right && right.TryGetValue(out DateTimeOffset other)
        && one.Offset == other.Offset && (one - other).Duration() < TimeSpan.FromMicroseconds(1);

    private static bool HaveSameItems(JsonArray marten, JsonArray book, Type? item)
    {
        var unmatched = book.ToList();
        foreach (var each in marten)
        {
            var match = unmatched.FindIndex(other => !In(each, other, item, "").Any());
            if (match < 0)
                return false;
            unmatched.RemoveAt(match);
        }
        return true;
    }

    /// <summary>The type of a property in any casing, or of a dictionary's values; null if it is not known.</summary>
    private static Type? MemberOf(Type? type, string name) => ArgumentsOf(type, typeof(IEnumerable<>)) is [var item]
        ? item.GenericTypeArguments is [_, var value] ? value : type // Newtonsoft.Json may wrap a collection in an object
        : type?.GetProperties().FirstOrDefault(property => Plain(property.Name) == Plain(name))?.PropertyType;

    private static Type? ItemOf(Type? type) => ArgumentsOf(type, typeof(IEnumerable<>))?[0];

    private static bool IsSet(Type? type) => (ArgumentsOf(type, typeof(ISet<>)) ?? ArgumentsOf(type, typeof(IReadOnlySet<>))
        ?? ArgumentsOf(type, typeof(IImmutableSet<>))) is not null;

    private static Type[]? ArgumentsOf(Type? type, Type contract) => type?.GetInterfaces().Prepend(type)
        .FirstOrDefault(each => each.IsGenericType && each.GetGenericTypeDefinition() == contract)?.GenericTypeArguments;

    private static string Plain(string name) => name.Replace("_", "", StringComparison.Ordinal).ToUpperInvariant();

    private static IEnumerable<string> Names(JsonObject members) => members.Select(member => member.Key);

    private static JsonNode? Parse(string json) => JsonNode.Parse(json, documentOptions: new JsonDocumentOptions { MaxDepth = 1000 });

    private static string Text(JsonNode? value)
    {
        var text = value?.ToJsonString() ?? "null";
        return text.Length > MostCharacters ? $"{text.AsSpan(0, MostCharacters)}…" : text;
    }
}
