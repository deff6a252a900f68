using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook;

/// <summary>Reads coordination records of JSON that name their format in the member <c>format</c>.</summary>
internal static class VersionedRecord
{
    /// <summary>Looks at the format first, because the other members of a later format may not deserialize.</summary>
    /// <exception cref="DaybookException">The record is damaged, or of a later format.</exception>
    public static T? Parse<T>(string key, ReadOnlySpan<byte> bytes, int newestFormat, JsonTypeInfo<T> type)
    {
        try
        {
            if (JsonElement.Parse(bytes) is { ValueKind: JsonValueKind.Object } json && json.TryGetProperty("format", out var format)
                && format.ValueKind == JsonValueKind.Number && format.GetDouble() > newestFormat)
                throw new DaybookException(ErrorCode.NewerFormat,
                    $"The coordination record '{key}' has format {format}; this version reads up to {newestFormat}.");
            return JsonSerializer.Deserialize(bytes, type);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException) // the second for half a surrogate pair in a name
        {
            throw Damaged(key, e.Message, e);
        }
    }

    public static DaybookException Damaged(string key, string why, Exception? inner = null) =>
        new(ErrorCode.Corrupted, $"The coordination record '{key}' is damaged. Restore the book from a backup. {why}", inner);
}
