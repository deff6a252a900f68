using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Postgres.Documents;

/// <summary>
/// Makes documents come back from <c>jsonb</c> as they do from other sinks. It reorders dictionaries, rewrites numbers and cannot hold
/// U+0000, so a document that would change is stored with a <see cref="JsonbPatch"/>, and with U+0001 in place of U+0000.
/// </summary>
internal sealed class JsonbDocuments(PostgresDatabase database, JsonSerializerOptions json, Type type)
{
    private static readonly byte[] s_member = Encoding.UTF8.GetBytes($"\"{JsonbPatch.Member}\"");

    private Contents Holds => field ??= Contents.Of(json, type);

    /// <summary>What a written document is read from after it has been on the server. Only a class has room for a patch.</summary>
    internal ReadOnlyMemory<byte> Kept(ReadOnlyMemory<byte> written) => Holds.IsObject ? written : Unpatched(JsonbText.Of(written));

    internal ReadOnlyMemory<byte> ToStored(ReadOnlyMemory<byte> written)
    {
        var stored = Holds.IsObject && (written.Span.IndexOf(s_member) >= 0 || MayChange(written.Span)) ? Patched(written) : written;
        return database.Encoding.IsBytes ? JsonbText.Of(stored) : stored;
    }

    internal ReadOnlyMemory<byte> FromStored(ReadOnlyMemory<byte> stored)
    {
        if (!Holds.IsObject || stored.Span.IndexOf(s_member) < 0)
            return Unpatched(stored);
        using var document = JsonbPatch.Parse(stored);
        var root = document.RootElement;
        return JsonbPatch.Apply(root, root.TryGetProperty(JsonbPatch.Member, out var patch) ? patch : default);
    }

    /// <summary>The server adds white space, which a <see cref="JsonElement"/> would show.</summary>
    private ReadOnlyMemory<byte> Unpatched(ReadOnlyMemory<byte> stored)
    {
        if (!Holds.HasRawJson)
            return stored;
        using var document = JsonbPatch.Parse(stored);
        return JsonbPatch.Apply(document.RootElement, default);
    }

    /// <summary>Any document may hold U+0000 or a negative zero.</summary>
    private bool MayChange(ReadOnlySpan<byte> written) => Holds.HasOrder || Holds.HasRawJson || written.IndexOf("\\u0000"u8) >= 0
        || written.IndexOf(":-0"u8) >= 0 || written.IndexOf(",-0"u8) >= 0 || written.IndexOf("[-0"u8) >= 0;

    private ReadOnlyMemory<byte> Patched(ReadOnlyMemory<byte> written)
    {
        var storable = WithoutNul(written.ToArray());
        using var original = JsonbPatch.Parse(written);
        using var back = JsonbPatch.Parse(Rewritten(JsonbText.Of(storable)));
        var root = original.RootElement;
        // Extension data may use the member's name, and must not be taken for a patch. The last member of a name wins.
        var patch = root.TryGetProperty(JsonbPatch.Member, out _) ? JsonbPatch.Exact(root) : JsonbPatch.Between(root, back.RootElement);
        if (patch is null)
            return storable;
        var end = Encoding.UTF8.GetBytes($"{(root.GetPropertyCount() > 0 ? "," : "")}\"{JsonbPatch.Member}\":{patch}}}");
        return (byte[])[.. storable.AsSpan(0, storable.Length - 1), .. end];
    }

    /// <summary>Reads and writes the document, so that only changes that its type notices are patched.</summary>
    private ReadOnlyMemory<byte> Rewritten(ReadOnlyMemory<byte> stored)
    {
        try
        {
            return JsonSerializer.SerializeToUtf8Bytes(JsonSerializer.Deserialize(stored.Span, type, json), type, json);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return stored; // it cannot be read without a patch, so every change counts
        }
    }

    private static byte[] WithoutNul(byte[] written)
    {
        for (var at = Array.IndexOf(written, (byte)'\\'); at >= 0; at = Array.IndexOf(written, (byte)'\\', at + 2))
        {
            if (written.AsSpan(at).StartsWith("\\u0000"u8))
                written[at + 5] = (byte)'1';
        }
        return written;
    }

    /// <param name="IsObject">Whether the document type is written by its properties.</param>
    /// <param name="HasOrder">Whether it may notice the order of members.</param>
    /// <param name="HasRawJson">Whether it keeps JSON as text.</param>
    private sealed record Contents(bool IsObject, bool HasOrder, bool HasRawJson)
    {
        public static Contents Of(JsonSerializerOptions json, Type document)
        {
            var (types, hasOrder) = (new List<Type> { document }, json.ReferenceHandler is not null);
            var hasRawBytes = false;
            for (var i = 0; i < types.Count; i++)
            {
                if (!json.TryGetTypeInfo(types[i], out var info))
                    continue;
                var written = info.Properties.Where(property => property.Get is not null).ToList();
                hasOrder |= info.Kind == JsonTypeInfoKind.Dictionary || info.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly
                    || written.Exists(property => property.CustomConverter is not null && !property.PropertyType.IsEnum);
                hasRawBytes |= written.Exists(MayBeRawJson);
                Type?[] parts =
                [
                    info.ElementType, Nullable.GetUnderlyingType(info.Type),
                    .. written.Where(property => property.CustomConverter is null).Select(property => property.PropertyType),
                    .. info.PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? [],
                ];
                types.AddRange(parts.OfType<Type>().Except(types).ToList());
            }
            return new(json.GetTypeInfo(document).Kind == JsonTypeInfoKind.Object, hasOrder, hasRawBytes || types.Exists(IsRawJson));
        }

        /// <summary>A timer keeps its command this way, and recognizes its shape and its encrypted members by exact bytes.</summary>
        private static bool MayBeRawJson(JsonPropertyInfo property) =>
            property.CustomConverter is not null && property.PropertyType == typeof(byte[]);

        private static bool IsRawJson(Type part) =>
            part == typeof(object) || part == typeof(JsonElement) || part == typeof(JsonDocument) || part.IsAssignableTo(typeof(JsonNode));
    }
}
