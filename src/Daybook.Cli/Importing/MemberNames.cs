using System.Buffers;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Daybook.Cli.Importing;

/// <summary>
/// Renames the members of event bodies, at any depth. A book ignores the case of names but not their underscores, so it would read
/// <c>net_amount</c> as a missing <c>NetAmount</c>. The tool has no types and cannot tell members from dictionary keys, so the mapping file
/// must decide each name in snake case or kebab case.
/// </summary>
/// <param name="listed">Stored names, and their names in the book. Null decides nothing. A pattern with <c>*</c> that is mapped to
/// itself keeps the other names that it matches.</param>
/// <param name="others">What happens to other snake-case names: <see cref="Keep"/>, <see cref="CamelCase"/>, or null to refuse.</param>
internal sealed class MemberNames(IReadOnlyDictionary<string, string?> listed, string? others)
{
    /// <summary>Matches a snake-case name, both in .NET and in PostgreSQL. Characters beyond ASCII count as letters.</summary>
    public const string SnakeCase = @"^_*([a-z]|[^\x01-\x7F])([a-z0-9]|[^\x01-\x7F])*(_+([a-z0-9]|[^\x01-\x7F])+)+$";

    private const string LowerWord = @"([a-z]|[^\x01-\x7F])([a-z0-9_]|[^\x01-\x7F])*";
    private const string UpperWord = @"([A-Z]|[^\x01-\x7F])([A-Z0-9_]|[^\x01-\x7F])*";

    /// <summary>Kebab case and upper snake case. Each word begins with a letter, so GUIDs and dates do not match.</summary>
    private const string OtherCasings = $"^_*({LowerWord}(-{LowerWord})+|{UpperWord}([-_]{UpperWord})+)$";

    private const string Keep = "keep";
    private const string CamelCase = "camelCase";
    private const int MostProposed = 500;
    private const int MostNamed = 10;

    private static readonly Regex s_snakeCase = new(SnakeCase, RegexOptions.NonBacktracking);

    private readonly bool _renames = others == CamelCase || listed.Any(name => name.Value is not null && name.Value != name.Key);

    /// <summary>Matches the names that a pattern keeps. Its text is valid in PostgreSQL too.</summary>
    private readonly Regex _kept = new(
        $"^({string.Join('|', listed.Where(name => IsPattern(name.Key) && name.Value == name.Key).Select(name => RegexOf(name.Key)))})$",
        RegexOptions.NonBacktracking | RegexOptions.Singleline);

    /// <summary>The names of a store that need a decision. Those that may be dictionary keys get no name.</summary>
    /// <returns>Null if it has none.</returns>
    public static async Task<Dictionary<string, string?>?> ProposeAsync(MartenStore store)
    {
        var proposed = (await store.SnakeCaseNamesAsync([], MostProposed, "^$").ConfigureAwait(false))
            .OrderBy(each => each.Name, StringComparer.Ordinal)
            .ToDictionary(each => each.Name, each => each.IsMember ? ToCamelCase(each.Name) : null);
        foreach (var name in await store.NamesOfCasingAsync(OtherCasings, [], MostProposed, SnakeCase).ConfigureAwait(false))
            proposed[name] = null;
        return proposed.Count > 0 ? proposed : null;
    }

    /// <summary>Describes the names that have no decision.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a decision is not valid.</exception>
    public async IAsyncEnumerable<string> FindAsync(MartenStore store)
    {
        if (others is not (null or Keep or CamelCase))
            throw Bad($"In the mapping file, \"otherMembers\" is '{others}'. Use \"{Keep}\" or \"{CamelCase}\".");
        if (listed.FirstOrDefault(name => name.Value is not null && string.IsNullOrWhiteSpace(name.Value)) is { Key: { } blank })
            throw Bad($"In the mapping file, the member '{blank}' has an empty name. To keep it, write \"{blank}\": \"{blank}\".");
        if (others == Keep)
            yield break;
        string[] decided = [.. listed.Where(name => name.Value is not null).Select(name => name.Key)];
        // A name without ASCII letters can match both patterns, and counts as snake case.
        var odd = await store.NamesOfCasingAsync(OtherCasings, decided, MostNamed + 1, $"{_kept}|{SnakeCase}").ConfigureAwait(false);
        if (odd.Count > 0)
            yield return $"Marten's events have names in kebab case or upper snake case: {Some(odd)}. Daybook would read such members " +
                $"as zero or null. In the mapping file, give each the name of its property: \"members\": {{ \"{odd[0]}\": \"Name\" }}. " +
                "Map a dictionary key, or a name that [JsonPropertyName] gives or that an earlier release has copied, to itself. For " +
                $"many keys, use a pattern such as \"sku-*\": \"sku-*\". If none is a member, add \"otherMembers\": \"{Keep}\".";
        if (others is not null
            || await store.SnakeCaseNamesAsync(decided, MostNamed + 1, _kept.ToString()).ConfigureAwait(false) is not [_, ..] open)
            yield break;
        var first = open[0].Name;
        yield return $"Marten's events have names in snake case: {Some(open.ConvertAll(each => each.Name))}. " +
            "Daybook would read such members as zero or null, so nothing was copied. " +
            $"In the mapping file, rename each member: \"members\": {{ \"{first}\": \"{ToCamelCase(first)}\" }}. Map a dictionary key, " +
            $"or a name that [JsonPropertyName] gives, to itself. \"otherMembers\": \"{CamelCase}\" or \"{Keep}\" decides all the rest. " +
            $"To resume an import that an earlier release began, add only \"otherMembers\": \"{Keep}\", and give such members " +
            "[JsonPropertyName].";
    }

    /// <summary>A body with the new names. All its other bytes stay as they are.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an object would have a name twice.</exception>
    public byte[] Rename(byte[] json)
    {
        if (!_renames)
            return json;
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = json.Length });
        var renamed = new ArrayBufferWriter<byte>(json.Length);
        var objects = new Stack<Dictionary<string, string>>();
        var copied = 0;
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.StartObject)
                objects.Push([]);
            else if (reader.TokenType == JsonTokenType.EndObject)
                objects.Pop();
            else if (reader.TokenType == JsonTokenType.PropertyName && NewName(reader.GetString()!, objects.Peek()) is { } name)
            {
                var start = (int)reader.TokenStartIndex + 1; // after the quote
                renamed.Write(json.AsSpan(copied..start));
                renamed.Write(JsonEncodedText.Encode(name).EncodedUtf8Bytes);
                copied = start + reader.ValueSpan.Length;
            }
        }
        renamed.Write(json.AsSpan(copied));
        return renamed.WrittenSpan.ToArray();
    }

    /// <param name="stored">A name in an object.</param>
    /// <param name="taken">The names that the object has so far, each with its stored name.</param>
    /// <returns>Null if the name stays.</returns>
    private string? NewName(string stored, Dictionary<string, string> taken)
    {
        var name = listed.GetValueOrDefault(stored)
            ?? (others == CamelCase && s_snakeCase.IsMatch(stored) && !_kept.IsMatch(stored) ? ToCamelCase(stored) : stored);
        if (!taken.TryAdd(name, stored))
            throw Bad($"one object has both '{taken[name]}' and '{stored}', which would both be called '{name}'. Give them different " +
                "names under \"members\" in the mapping file.");
        return name == stored ? null : name;
    }

    private static bool IsPattern(string name) => name.Contains('*', StringComparison.Ordinal);

    private static string RegexOf(string pattern) => string.Join(".*", pattern.Split('*').Select(Regex.Escape));

    private static string Some(List<string> names) =>
        string.Join(", ", names.Take(MostNamed).Select(name => $"'{name}'")) + (names.Count > MostNamed ? ", and others" : "");

    private static string ToCamelCase(string name)
    {
        var words = name.Split('_', StringSplitOptions.RemoveEmptyEntries);
        var throughFirstWord = name[..(name.AsSpan().IndexOfAnyExcept('_') + words[0].Length)];
        return throughFirstWord + string.Concat(words.Skip(1).Select(word => char.ToUpperInvariant(word[0]) + word[1..]));
    }

    private static DaybookException Bad(string message) => new(ErrorCode.InvalidArgument, message);
}
