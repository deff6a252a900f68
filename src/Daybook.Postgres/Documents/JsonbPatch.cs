using System.Buffers;
using System.Globalization;
using System.Text.Json;

namespace Daybook.Postgres.Documents;

/// <summary>
/// Restores what <c>jsonb</c> loses of a document. The patch of a value is a string with its exact JSON, or a list. For an object, the list
/// has every member in order, as <c>"name"</c> or <c>["name", patch]</c>. For an array, it has <c>[index, patch]</c> for some elements.
/// </summary>
internal static class JsonbPatch
{
    /// <summary>The member of a stored document that holds its patch.</summary>
    internal const string Member = "daybook:patch";

    internal static JsonDocument Parse(ReadOnlyMemory<byte> json) => JsonDocument.Parse(json, new() { MaxDepth = int.MaxValue });

    /// <summary>The patch that replaces a whole value.</summary>
    internal static string Exact(JsonElement value) => Quoted(value.GetRawText());

    /// <summary>Returns null if nothing is lost.</summary>
    /// <param name="written">The value as it was written.</param>
    /// <param name="back">The value as it would come back without a patch.</param>
    internal static string? Between(JsonElement written, JsonElement back) => written.ValueKind switch
    {
        _ when written.ValueKind != back.ValueKind => Exact(written),
        JsonValueKind.Object => OfObject(written, back),
        JsonValueKind.Array => written.GetArrayLength() == back.GetArrayLength() ? OfArray(written, back) : Exact(written),
        JsonValueKind.String => written.GetString() == back.GetString() ? null : Exact(written),
        _ => written.GetRawText() == back.GetRawText() ? null : Exact(written),
    };

    /// <summary>Writes a value without white space, as other sinks store it.</summary>
    /// <param name="stored">The value from the server. A member that holds the patch is left out.</param>
    /// <param name="patch">Its patch; undefined for none.</param>
    internal static ReadOnlyMemory<byte> Apply(JsonElement stored, JsonElement patch)
    {
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json))
            Write(stored, patch, writer);
        return json.WrittenMemory;
    }

    private static string? OfObject(JsonElement written, JsonElement back)
    {
        var (members, others) = (written.EnumerateObject().ToList(), MembersOf(back));
        if (members.Count != others.Count || members.Exists(member => member.Name.Contains('\0') || !others.ContainsKey(member.Name)))
            return Exact(written);
        var patches = members.ConvertAll(member => Between(member.Value, others[member.Name]));
        if (patches.TrueForAll(patch => patch is null) && members.Select(member => member.Name).SequenceEqual(others.Keys))
            return null;
        var names = members.Select(member => Quoted(member.Name));
        return $"[{string.Join(',', names.Zip(patches, (name, patch) => patch is null ? name : $"[{name},{patch}]"))}]";
    }

    private static string? OfArray(JsonElement written, JsonElement back)
    {
        var entries = written.EnumerateArray().Zip(back.EnumerateArray(), Between).Index().Where(entry => entry.Item is not null)
            .Select(entry => string.Create(CultureInfo.InvariantCulture, $"[{entry.Index},{entry.Item}]")).ToList();
        return entries.Count == 0 ? null : $"[{string.Join(',', entries)}]";
    }

    private static void Write(JsonElement stored, JsonElement patch, Utf8JsonWriter writer)
    {
        if (patch.ValueKind == JsonValueKind.String)
            writer.WriteRawValue(patch.GetString()!, skipInputValidation: true);
        else if (patch.ValueKind == JsonValueKind.Array && stored.ValueKind == JsonValueKind.Object)
            WriteObject(stored, patch, writer);
        else if (patch.ValueKind == JsonValueKind.Array && stored.ValueKind == JsonValueKind.Array)
            WriteArray(stored, patch, writer);
        else
            stored.WriteTo(writer);
    }

    private static void WriteObject(JsonElement stored, JsonElement patch, Utf8JsonWriter writer)
    {
        var members = MembersOf(stored);
        writer.WriteStartObject();
        foreach (var entry in patch.EnumerateArray())
        {
            var (name, inner) = entry.ValueKind == JsonValueKind.String ? (entry.GetString()!, default) : (entry[0].GetString()!, entry[1]);
            if (!members.TryGetValue(name, out var member))
                continue;
            writer.WritePropertyName(name);
            Write(member, inner, writer);
        }
        writer.WriteEndObject();
    }

    private static void WriteArray(JsonElement stored, JsonElement patch, Utf8JsonWriter writer)
    {
        var patches = patch.EnumerateArray().ToDictionary(entry => entry[0].GetInt32(), entry => entry[1]);
        writer.WriteStartArray();
        foreach (var (index, element) in stored.EnumerateArray().Index())
            Write(element, patches.GetValueOrDefault(index), writer);
        writer.WriteEndArray();
    }

    private static OrderedDictionary<string, JsonElement> MembersOf(JsonElement value)
    {
        var members = new OrderedDictionary<string, JsonElement>(StringComparer.Ordinal);
        foreach (var member in value.EnumerateObject())
            members[member.Name] = member.Value;
        return members;
    }

    private static string Quoted(string text) => $"\"{JsonEncodedText.Encode(text)}\"";
}
