using System.Buffers;
using System.Text.Json;

namespace Daybook.Cli.Importing;

/// <summary>
/// Handles the .NET type names that Newtonsoft.Json writes as <c>$type</c> wherever a value's class is not the declared one. Collections
/// lose theirs. A book would read any other such object as the declared class, so the mapping file must decide each name.
/// </summary>
/// <param name="listed">Stored names, each with its discriminator in the book or <see cref="ImportMap.Omit"/>. Null decides
/// nothing.</param>
/// <param name="keepsAll">Whether to leave the bodies as they are.</param>
internal sealed class TypeNames(IReadOnlyDictionary<string, string?> listed, bool keepsAll)
{
    private const string KeepAll = "\"keepTypeNames\": true";

    /// <summary>The type names of a store that need a decision, without one.</summary>
    /// <returns>Null if it has none.</returns>
    public static async Task<Dictionary<string, string?>?> ProposeAsync(MartenStore store) =>
        await ClassesAsync(store).ConfigureAwait(false) is { Count: > 0 } found
            ? found.ToDictionary(name => name, string? (_) => null)
            : null;

    /// <summary>Describes what a book would misread.</summary>
    public async IAsyncEnumerable<string> FindAsync(MartenStore store)
    {
        if (keepsAll)
            yield break;
        if (await store.TypesWithReferencesAsync().ConfigureAwait(false) is { Count: > 0 } referring)
            yield return $"The events {ImportWarnings.Some(referring)} have object references ($id and $ref), which Daybook's serializer " +
                $"would read as empty objects. Use an IEventSerializer that resolves them, and add {KeepAll} to the mapping file.";
        if ((await ClassesAsync(store).ConfigureAwait(false)).FindAll(name => Listed(name) is null) is [var first, ..] open)
            yield return $"Marten's events name the classes of their members in $type: {ImportWarnings.Some(open)}. Daybook would read " +
                "those members as their declared class. In the mapping file, give each the discriminator of its [JsonDerivedType]: " +
                $"\"types\": {{ \"{first}\": \"name\" }}. Write \"{ImportMap.Omit}\" for a dictionary, or if the declared class is " +
                $"enough. To resume an import that an earlier release began, add only {KeepAll}.";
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

    private static async Task<List<string>> ClassesAsync(MartenStore store) =>
        [.. (await store.TypeNamesAsync().ConfigureAwait(false)).Where(name => !IsKnownCollection(name))];

    private static bool IsKnownCollection(string name) => name.StartsWith("System.Collections.", StringComparison.Ordinal)
        || name.StartsWith("System.Dynamic.ExpandoObject,", StringComparison.Ordinal);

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
        var decided = Listed(stored);
        var end = reader.BytesConsumed;
        if (decided is not (null or ImportMap.Omit))
            return decided == stored ? [] : [new Edit(reader.TokenStartIndex, end, JsonSerializer.SerializeToUtf8Bytes(decided))];
        var isDropped = decided is not null || IsKnownCollection(stored);
        var isFirst = previous.TokenType == JsonTokenType.StartObject;
        var isLast = reader.Read() && reader.TokenType == JsonTokenType.EndObject;
        if (isFirst && !isLast && (reader.ValueTextEquals("$values"u8) || reader.ValueTextEquals("$value"u8)))
            return isDropped || stored.Contains(',', StringComparison.Ordinal) ? Unwrap(previous.TokenStartIndex, reader) : [];
        return !isDropped ? [] : [isFirst ? new Edit(start, reader.TokenStartIndex) : new Edit(previous.BytesConsumed, end)];
    }

    private string? Listed(string stored) =>
        listed.GetValueOrDefault(stored) is var name && !string.IsNullOrWhiteSpace(name) ? name : null;

    private readonly record struct Edit(long Start, long End, byte[]? Text = null);
}
