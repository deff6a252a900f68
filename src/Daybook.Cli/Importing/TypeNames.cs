using System.Buffers;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Daybook.Cli.Importing;

/// <summary>
/// Handles the .NET type names that Newtonsoft.Json writes as <c>$type</c> wherever a value's class is not the declared one. A book would
/// read such a value as the declared class, or fail. But the same text can be data in a <see cref="JsonElement"/>, and a store does not
/// record its serializer, so nothing changes unless the mapping file says so.
/// </summary>
/// <param name="listed">Stored names, each with its discriminator in the book or <see cref="ImportMap.Omit"/>. Null decides
/// nothing.</param>
/// <param name="keepsAll">Whether to leave the bodies as they are.</param>
/// <param name="unwraps">Whether the plain collections that are not listed lose their names.</param>
internal sealed class TypeNames(IReadOnlyDictionary<string, string?> listed, bool keepsAll, bool unwraps)
{
    private const string KeepAll = "\"keepTypeNames\": true";

    private static readonly Regex s_plainCollection =
        new(@"^System\.Collections\.Generic\.(List`1|Dictionary`2)\[\[.*,|\[\], [^\[\]]+$", RegexOptions.NonBacktracking);

    /// <summary>The type names that each need a decision, without one.</summary>
    /// <returns>Null if there are none.</returns>
    public static Dictionary<string, string?>? Propose(IEnumerable<string> stored) =>
        stored.Where(name => !IsPlainCollection(name)).ToDictionary(name => name, string? (_) => null) is { Count: > 0 } open ? open : null;

    /// <summary>Whether it is an array, a list or a dictionary. Other collections have an order or rules that only their class
    /// restores.</summary>
    public static bool IsPlainCollection(string name) => s_plainCollection.IsMatch(name);

    /// <summary>Describes what a book would misread.</summary>
    public async IAsyncEnumerable<string> FindAsync(MartenStore store)
    {
        if (keepsAll)
            yield break;
        if (await store.TypesWithReferencesAsync().ConfigureAwait(false) is { Count: > 0 } referring)
            yield return $"The events {ImportWarnings.Some(referring)} have object references ($id and $ref), which Daybook's serializer " +
                $"would read as empty objects. Use an IEventSerializer that resolves them, and add {KeepAll} to the mapping file.";
        var open = (await store.TypeNamesAsync().ConfigureAwait(false)).Where(name => DecisionOf(name) is null).ToLookup(IsPlainCollection);
        if (open[true].ToList() is { Count: > 0 } collections)
            yield return $"Marten's events name collections in $type: {ImportWarnings.Some(collections)}. If Marten's serializer is " +
                "Newtonsoft.Json, add \"unwrapCollections\": true to the mapping file, to copy them as plain ones. If a name is data, as " +
                $"in a JsonElement or JObject, map it to itself under \"types\". {KeepAll} keeps all names, and resumes an import that " +
                "an earlier release began.";
        if (open[false].ToList() is [var first, ..] classes)
            yield return $"Marten's events name the classes of their members in $type: {ImportWarnings.Some(classes)}. Daybook would " +
                "read those members as their declared class. In the mapping file, give each the discriminator of its [JsonDerivedType]: " +
                $"\"types\": {{ \"{first}\": \"name\" }}. Write \"{ImportMap.Omit}\" if the declared class is enough; a sorted " +
                "collection keeps its order only if the member is declared as one. If a name is data, as in a JsonElement or JObject, " +
                $"map it to itself. To resume an import that an earlier release began, add only {KeepAll}.";
    }

    /// <summary>A body with plain collections and the new discriminators. All its other bytes stay as they are.</summary>
    /// <param name="json">The body as <c>jsonb</c> writes it, which puts <c>$type</c> before <c>$values</c>.</param>
    public byte[] Rewrite(byte[] json)
    {
        if (keepsAll || json.AsSpan().IndexOf("\"$type\""u8) < 0)
            return json;
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = json.Length });
        var edits = new List<Edit>();
        for (var previous = reader; reader.Read(); previous = reader)
        {
            if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: > 1 } && reader.ValueTextEquals("$type"u8))
                edits.AddRange(EditsOf(previous, reader));
        }
        var rewritten = new ArrayBufferWriter<byte>(json.Length);
        var copied = 0;
        foreach (var edit in edits.OrderBy(edit => edit.Start))
        {
            rewritten.Write(json.AsSpan(copied..(int)edit.Start));
            rewritten.Write(edit.Text);
            copied = (int)edit.End;
        }
        rewritten.Write(json.AsSpan(copied));
        return rewritten.WrittenSpan.ToArray();
    }

    /// <summary>Replaces an object with its last member's value; nothing if there are further members.</summary>
    private static Edit[] Unwrap(long start, Utf8JsonReader reader)
    {
        reader.Read();
        var before = new Edit(start, reader.TokenStartIndex);
        reader.Skip();
        var end = reader.BytesConsumed;
        return reader.Read() && reader.TokenType == JsonTokenType.EndObject ? [before, new Edit(end, reader.BytesConsumed)] : [];
    }

    /// <param name="previous">At the token before the member <c>$type</c>.</param>
    /// <param name="reader">At that member's name.</param>
    private Edit[] EditsOf(Utf8JsonReader previous, Utf8JsonReader reader)
    {
        var start = reader.TokenStartIndex;
        if (!reader.Read() || reader.TokenType != JsonTokenType.String)
            return [];
        var stored = reader.GetString()!;
        var decided = DecisionOf(stored);
        var end = reader.BytesConsumed;
        if (decided is null || decided == stored)
            return [];
        if (decided != ImportMap.Omit)
            return [new Edit(reader.TokenStartIndex, end, JsonSerializer.SerializeToUtf8Bytes(decided))];
        var isFirst = previous.TokenType == JsonTokenType.StartObject;
        var isLast = reader.Read() && reader.TokenType == JsonTokenType.EndObject;
        if (isFirst && !isLast && (reader.ValueTextEquals("$values"u8) || reader.ValueTextEquals("$value"u8)))
            return Unwrap(previous.TokenStartIndex, reader);
        return [isFirst ? new Edit(start, reader.TokenStartIndex) : new Edit(previous.BytesConsumed, end)];
    }

    private string? DecisionOf(string stored) =>
        listed.GetValueOrDefault(stored) is var name && !string.IsNullOrWhiteSpace(name) ? name
        : unwraps && IsPlainCollection(stored) ? ImportMap.Omit
        : null;

    private readonly record struct Edit(long Start, long End, byte[]? Text = null);
}
