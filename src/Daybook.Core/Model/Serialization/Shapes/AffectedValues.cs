using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>Decides whether a change affects one stored value. In doubt it does.</summary>
internal static class AffectedValues
{
    /// <summary>The value to look at; null if it is not JSON, or has encrypted members.</summary>
    public static JsonElement? TryParse(ReadOnlySpan<byte> body)
    {
        try
        {
            return body.IndexOf("\"$personal\":"u8) < 0 ? JsonElement.Parse(body) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <param name="change">The change.</param>
    /// <param name="stored">The shape that the change was found in.</param>
    /// <param name="value">A value that this shape may have written.</param>
    public static bool Affects(this ShapeChange change, Shape stored, JsonElement value) =>
        !ShapeSource.Try(() => !Contains(change, stored, value));

    private static bool Contains(ShapeChange change, Shape shape, JsonElement value)
    {
        shape = shape.Underlying;
        if (shape == change.Stored && Shows(change, shape, value))
            return true;
        return (shape.Kind, value.ValueKind) switch
        {
            (ShapeKind.List, JsonValueKind.Array) => value.EnumerateArray().Any(item => Contains(change, shape.Item!, item)),
            (ShapeKind.List, JsonValueKind.String) => shape.Item == change.Stored,
            (ShapeKind.Map, JsonValueKind.Object) => value.EnumerateObject().Any(entry => Contains(change, shape.Item!, entry.Value)
                || Contains(change, shape.Key!, JsonElement.Parse(Samples.Quote(entry.Name)))),
            (ShapeKind.Object, JsonValueKind.Object) when VariantOf(shape, value)?.Shape is { } derived && derived != shape =>
                Contains(change, derived, value),
            (ShapeKind.Object, JsonValueKind.Object) => value.EnumerateObject()
                .Any(each => shape.Member(each.Name) is { } member && Contains(change, member.Shape, each.Value)),
            _ => false,
        };
    }

    private static bool Shows(ShapeChange change, Shape shape, JsonElement value) => (change.Sign, value.ValueKind) switch
    {
        (var sign, JsonValueKind.Null) => sign == ShapeSign.Null,
        (ShapeSign.Null, _) => false,
        (ShapeSign.Unfit, _) => !(change.Code!.Source is { } code && code.TryRead(value.GetRawText()) is { } read
            && code.TryWrite(read) is { } written && JsonElement.DeepEquals(value, JsonElement.Parse(written))),
        (ShapeSign.Repeats, JsonValueKind.Array) =>
            value.EnumerateArray().DistinctBy(item => item.GetRawText()).Count() < value.GetArrayLength(),
        (ShapeSign.Has, JsonValueKind.Object) => Has(value, change.Name),
        (ShapeSign.Lacks, JsonValueKind.Object) => !Has(value, change.Name)
            && (VariantOf(shape, value)?.Shape ?? shape) == shape,
        (ShapeSign.Is, JsonValueKind.Object) => VariantOf(shape, value)?.Name == change.Name,
        // A value that is no single member may be a combination of flags.
        (ShapeSign.Is, _) => value.ToString() == change.Name || !shape.Constants.Exists(constant => constant.Stored == value.ToString()),
        _ => true,
    };

    private static bool Has(JsonElement value, string name) =>
        value.EnumerateObject().Any(each => each.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private static ShapeMember? VariantOf(Shape shape, JsonElement value) =>
        shape.Variants.Count > 0 && value.TryGetProperty(shape.Discriminator, out var name)
            ? shape.Variants.Find(variant => variant.Name == name.ToString())
            : null;
}
