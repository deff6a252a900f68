using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>
/// Finds what the code loses of one JSON value whose shape is not recorded: a member under a name that the code no longer has, or a member
/// that the code cannot set.
/// </summary>
internal static class BodyCheck
{
    /// <param name="shape">The shape of the code.</param>
    /// <param name="body">The value.</param>
    /// <param name="rewrite">Writes what was read from it; null to look for renamed members only.</param>
    /// <returns>The member and the remedy; null if nothing is lost, or if the body is not JSON.</returns>
    public static string? Loss(Shape shape, ReadOnlySpan<byte> body, Func<byte[]>? rewrite = null)
    {
        try
        {
            return Loss(shape, JsonElement.Parse(body), rewrite is null ? default : TryParse(rewrite), "");
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Whether <see cref="Loss(Shape, ReadOnlySpan{byte}, Func{byte[]})"/> may find something. Allocates nothing.</summary>
    public static bool IsSuspect(Shape shape, ReadOnlySpan<byte> body)
    {
        try
        {
            var reader = new Utf8JsonReader(body);
            return reader.Read() && !IsReadWhole(shape, ref reader);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    private static JsonElement TryParse(Func<byte[]> rewrite)
    {
        try
        {
            return JsonElement.Parse(rewrite());
        }
        catch (Exception e) when (e is not OutOfMemoryException) // a computed property may throw, which is no loss
        {
            return default;
        }
    }

    private static bool IsReadWhole(Shape shape, ref Utf8JsonReader reader)
    {
        shape = shape.Underlying;
        if (reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray)
            || shape.Kind is ShapeKind.Named or ShapeKind.Enum)
            return reader.TrySkip();
        while (reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
        {
            var inner = shape.Item;
            if (reader.TokenType == JsonTokenType.PropertyName)
            {
                for (var i = 0; i < shape.Members.Count && inner is null; i++)
                    inner = reader.ValueTextEquals(shape.Members[i].Name) ? shape.Members[i].Shape : null;
                reader.Read();
            }
            if (inner is null || !IsReadWhole(inner, ref reader))
                return false;
        }
        return true;
    }

    private static string? Loss(Shape shape, JsonElement given, JsonElement kept, string path) => (shape.Underlying, given.ValueKind) switch
    {
        ({ Kind: ShapeKind.Object } type, JsonValueKind.Object) => ObjectLoss(VariantOf(type, given), given, kept, path),
        ({ Kind: ShapeKind.Map } map, JsonValueKind.Object) => First(given.EnumerateObject()
            .Select(entry => Loss(map.Item!, entry.Value, Child(kept, entry.Name), path + "[]"))),
        ({ Kind: ShapeKind.List } list, JsonValueKind.Array) => First(given.EnumerateArray()
            .Zip(Items(kept), (item, keptItem) => Loss(list.Item!, item, keptItem, path + "[]"))),
        _ => null,
    };

    private static string? ObjectLoss(Shape shape, JsonElement given, JsonElement kept, string path)
    {
        string? unknown = null;
        foreach (var property in given.EnumerateObject())
        {
            var now = Child(kept, property.Name);
            if (shape.Member(property.Name) is { } member)
            {
                if (Loss(member.Shape, property.Value, now, ShapeComparison.PathOf(path, member.CodeName)) is { } loss)
                    return loss;
            }
            else if (!shape.Unread.TryGetValue(property.Name, out var holdsValue))
            {
                unknown ??= shape.KeepsUnknown || property.Name.StartsWith('$') ? null : property.Name;
            }
            else if (holdsValue && now.ValueKind != JsonValueKind.Undefined && !JsonElement.DeepEquals(property.Value, now))
            {
                return $"'{ShapeComparison.PathOf(path, property.Name)}' has no public setter or constructor parameter, so its value " +
                    "would be lost. Make it an init property, or mark it with [JsonInclude].";
            }
        }
        var lacking = shape.Members.Find(member => !member.IsOptional && Child(given, member.Name).ValueKind == JsonValueKind.Undefined);
        return unknown is null || lacking is null ? null
            : ShapeChange.Renamed(ShapeComparison.PathOf(path, lacking.CodeName), lacking.Name, unknown).Text;
    }

    /// <summary>The derived type that an object names, or else its declared type.</summary>
    public static Shape VariantOf(Shape shape, JsonElement given) =>
        shape.Variants.Count > 0 && given.TryGetProperty(shape.Discriminator, out var name)
            ? shape.Variants.Find(variant => variant.Name == name.ToString())?.Shape ?? shape
            : shape;

    private static JsonElement Child(JsonElement value, string name) =>
        value.ValueKind != JsonValueKind.Object ? default
        : value.TryGetProperty(name, out var exact) ? exact
        : value.EnumerateObject().FirstOrDefault(property => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;

    /// <summary>The items of an array, followed by undefined values without end.</summary>
    private static IEnumerable<JsonElement> Items(JsonElement value) =>
        (value.ValueKind == JsonValueKind.Array ? value.EnumerateArray() : Enumerable.Empty<JsonElement>())
        .Concat(Enumerable.Repeat(default(JsonElement), int.MaxValue));

    private static string? First(IEnumerable<string?> losses) => losses.FirstOrDefault(loss => loss is not null);
}
