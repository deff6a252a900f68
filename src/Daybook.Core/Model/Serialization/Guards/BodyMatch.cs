using System.Text;
using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>Tests whether JSON has exactly the members and enum numbers of a shape. Allocates nothing.</summary>
internal static class BodyMatch
{
    /// <param name="shape">A shape with its facts.</param>
    /// <param name="body">The JSON.</param>
    /// <param name="anyEnum">Whether an enum may have a number that the shape does not define.</param>
    public static bool Is(Shape shape, ReadOnlySpan<byte> body, bool anyEnum = false)
    {
        try
        {
            var reader = new Utf8JsonReader(body);
            return reader.Read() && Matches(shape, ref reader, anyEnum);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    private static bool Matches(Shape declared, ref Utf8JsonReader reader, bool anyEnum)
    {
        var shape = declared.Underlying;
        return (shape.Kind, reader.TokenType) switch
        {
            (_, JsonTokenType.Null) => true,
            (ShapeKind.Object, JsonTokenType.StartObject) => MatchesObject(shape, ref reader, anyEnum),
            (ShapeKind.List, JsonTokenType.StartArray) or (ShapeKind.Map, JsonTokenType.StartObject) =>
                MatchesItems(shape.Item!, ref reader, anyEnum),
            (ShapeKind.List, JsonTokenType.String) => shape.Facts is not { Base64: false },
            (ShapeKind.Enum, JsonTokenType.Number) => anyEnum || (reader.TryGetDecimal(out var number) && Defines(shape, number)),
            (ShapeKind.Enum, JsonTokenType.String) => anyEnum || shape.IsFlags || HasText(shape, ref reader),
            (ShapeKind.Named, JsonTokenType.StartObject or JsonTokenType.StartArray) => shape.IsOpaque && reader.TrySkip(),
            _ => shape.Kind == ShapeKind.Named,
        };
    }

    private static bool MatchesItems(Shape item, ref Utf8JsonReader reader, bool anyEnum)
    {
        while (reader.Read() && reader.TokenType is not (JsonTokenType.EndArray or JsonTokenType.EndObject))
        {
            if (reader.TokenType != JsonTokenType.PropertyName && !Matches(item, ref reader, anyEnum))
                return false;
        }
        return true;
    }

    private static bool MatchesObject(Shape declared, ref Utf8JsonReader reader, bool anyEnum)
    {
        if ((declared.Variants.Count == 0 ? declared : VariantOf(declared, reader)) is not { } shape)
            return false;
        var missing = 0;
        foreach (var member in shape.Members)
            missing += member.Facts is { Omitted: true } ? 0 : 1;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (MemberOf(shape, ref reader) is { } member)
            {
                missing -= member.Facts is { Omitted: true } ? 0 : 1;
                if (!reader.Read() || !Matches(member.Shape, ref reader, anyEnum))
                    return false;
            }
            else if (!IsUnread(shape, declared, ref reader) || !reader.TrySkip())
            {
                return false;
            }
        }
        return missing <= 0;
    }

    /// <returns>Null if the object names an unknown derived type.</returns>
    private static Shape? VariantOf(Shape declared, Utf8JsonReader copy)
    {
        while (copy.Read() && copy.TokenType == JsonTokenType.PropertyName && !copy.ValueTextEquals(declared.Discriminator))
            copy.TrySkip();
        if (copy.TokenType != JsonTokenType.PropertyName || !copy.Read())
            return declared;
        foreach (var variant in declared.Variants)
        {
            if (copy.TokenType == JsonTokenType.String ? copy.ValueTextEquals(variant.Utf8) : copy.ValueSpan.SequenceEqual(variant.Utf8))
                return variant.Shape;
        }
        return null;
    }

    private static ShapeMember? MemberOf(Shape shape, ref Utf8JsonReader reader)
    {
        foreach (var member in shape.Members)
        {
            if (reader.ValueIsEscaped ? reader.ValueTextEquals(member.Utf8) : Ascii.EqualsIgnoreCase(reader.ValueSpan, member.Utf8)
                || reader.ValueSpan.SequenceEqual(member.Utf8))
                return member;
        }
        return null;
    }

    /// <summary>Whether the shape writes a member without reading it.</summary>
    private static bool IsUnread(Shape shape, Shape declared, ref Utf8JsonReader reader)
    {
        if (shape.Facts is { Open: true } || (declared.Variants.Count > 0 && reader.ValueTextEquals(declared.Discriminator)))
            return true;
        foreach (var name in shape.ComputedNames)
        {
            if (reader.ValueTextEquals(name))
                return true;
        }
        return false;
    }

    private static bool Defines(Shape shape, decimal number)
    {
        Int128 flags = 0;
        foreach (var constant in shape.Constants)
        {
            if (constant.Number == number)
                return true;
            flags |= (Int128)constant.Number;
        }
        return shape.IsFlags && ((Int128)number & ~flags) == 0;
    }

    private static bool HasText(Shape shape, ref Utf8JsonReader reader)
    {
        foreach (var constant in shape.Constants)
        {
            if (reader.ValueTextEquals(constant.Text))
                return true;
        }
        return false;
    }
}

internal sealed partial class Shape
{
    private bool? _isFlags;

    /// <summary>Whether it is an enum of flags. A recorded shape does not tell.</summary>
    public bool IsFlags => _isFlags ??= Source?.Type.IsDefined(typeof(FlagsAttribute), inherit: false) == true;

    /// <summary>The names in <see cref="ValueFacts.Computed"/>. Use it only once the facts are set.</summary>
    public string[] ComputedNames => field ??= Facts?.Computed is { } computed ? [.. computed.Keys] : [];
}

internal sealed partial class ShapeMember
{
    /// <summary>Its name in JSON.</summary>
    public byte[] Utf8 => field ??= Encoding.UTF8.GetBytes(Name);
}
