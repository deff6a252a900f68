using System.Buffers;
using System.Text.Json;
using Daybook.Core.Model;
using Daybook.Core.Operations;
using Daybook.Core.Serialization;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>
/// The bodies of the events table under one model: the stored JSON without personal data. Encrypted members are left out, and so are
/// marked ones that were stored in plain text, before the mark was added or by a process that did not know the type.
/// </summary>
internal sealed class EventBodies
{
    private const string Encrypted = "$personal";
    private const char Separator = '\n';

    private readonly EventCodec _codec;
    private readonly Dictionary<string, (HashSet<string> Names, string Text)> _personal;
    private readonly JsonSerializerOptions? _converting;

    public EventBodies(EventCodec codec)
    {
        _codec = codec;
        var members =
            from type in codec.Personal.Types
            from version in codec.Versions.Expand(new HashSet<string> { type.Name })
            from member in type.Members
            group member.Name by version;
        _personal = members.ToDictionary(
            type => type.Key,
            type => (type.ToHashSet(StringComparer.OrdinalIgnoreCase), string.Join(Separator, type.Order(StringComparer.Ordinal))),
            StringComparer.Ordinal);
        if (codec.Serializer is JsonEventSerializer || !TypeReflection.IsSupported)
            return;
        _converting = DocumentJson.Own(new() { PropertyNamingPolicy = JsonNamingPolicy.CamelCase, IncludeFields = true });
        _converting.MakeReadOnly();
    }

    /// <summary>The members that are left out for a type, as one text.</summary>
    public string OmittedOf(string type) => _personal.TryGetValue(type, out var members) ? members.Text : "";

    /// <summary>Whether rows of a type that were written with an earlier <see cref="OmittedOf"/> may show members that are personal now.
    /// </summary>
    public bool OmitsMore(string type, string earlier) =>
        _personal.TryGetValue(type, out var members) && !members.Names.IsSubsetOf(earlier.Split(Separator));

    /// <returns>Null if the event has no JSON form.</returns>
    public byte[]? Of(RecordedEvent recorded)
    {
        var json = JsonBodies.IsJsonType(recorded.ContentType) ? StorableJson.Of(recorded.Data.Span) : null;
        var isObject = json is not null && json.AsSpan().TrimStart(" \t\r\n"u8) is [(byte)'{', ..];
        if (!isObject && _codec.Serializer is not JsonEventSerializer && recorded.ContentType is null)
            return Converted(recorded); // a few bytes of another format may look like a JSON value
        if (_personal.TryGetValue(recorded.Type, out var members))
            return isObject ? Without(json!, members.Names) : null;
        return isObject && json.AsSpan().IndexOf("\"$personal\""u8) >= 0 ? Without(json!, []) : json;
    }

    private static byte[] Without(byte[] json, HashSet<string> personal)
    {
        var kept = new ArrayBufferWriter<byte>(json.Length);
        var reader = new Utf8JsonReader(json, StorableJson.Reading);
        reader.Read();
        kept.Write("{"u8);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var (start, name) = ((int)reader.TokenStartIndex, reader.GetString()!);
            reader.Skip();
            if (name == Encrypted || personal.Contains(name))
                continue;
            kept.Write(kept.WrittenCount > 1 ? ","u8 : []);
            kept.Write(json.AsSpan(start..(int)reader.BytesConsumed));
        }
        kept.Write("}"u8);
        return kept.WrittenSpan.ToArray();
    }

    /// <summary>Reads an event of another serializer, and writes it as JSON. Such a book has no personal members.</summary>
    private byte[]? Converted(RecordedEvent recorded)
    {
        if (_converting is null || _codec.TypeOf(new EventData(recorded.Type, recorded.Data)) is not { } type)
            return null;
        try
        {
            var value = _codec.Deserialize(type, recorded.Data.Span);
            return StorableJson.Of(JsonSerializer.SerializeToUtf8Bytes(value, _converting.GetTypeInfo(type)));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // either serializer may throw anything, and the row is useful without its body
        }
    }
}
