using System.Globalization;
using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>What the shape of a possible writer says about a value that the code does not read.</summary>
internal enum UnreadValue
{
    /// <summary>The writer has no such member either.</summary>
    Unknown,

    /// <summary>Nothing is lost: it is the default, is computed, or means the same in the code.</summary>
    Redundant,

    /// <summary>It has a meaning for the writer.</summary>
    Significant,
}

/// <summary>A member of an object or an enum whose value the code may lose.</summary>
/// <param name="Path">Where it is, for messages.</param>
/// <param name="Name">Its name in JSON; null for a member of an enum.</param>
/// <param name="Value">What its value means.</param>
internal readonly record struct UnreadMember(string Path, string? Name, UnreadValue Value);

/// <summary>Walks a JSON value with the shape of the code and that of another release.</summary>
internal sealed class UnreadMembers
{
    private readonly List<UnreadMember> _found = [];

    /// <summary>The members that the code does not read, and the values of enums. Their number and order do not depend on the writer.
    /// </summary>
    public static List<UnreadMember> In(JsonElement value, Shape code, Shape? writer)
    {
        var walk = new UnreadMembers();
        walk.Visit(value, code, writer, "");
        return walk._found;
    }

    private void Visit(JsonElement value, Shape code, Shape? writer, string path)
    {
        code = code.Underlying;
        writer = writer?.Underlying;
        switch (code.Kind, value.ValueKind)
        {
            case (ShapeKind.Object, JsonValueKind.Object):
                VisitObject(value, code, writer, path);
                break;
            case (ShapeKind.List, JsonValueKind.Array):
                foreach (var item in value.EnumerateArray())
                    Visit(item, code.Item!, writer?.Item, path + "[]");
                break;
            case (ShapeKind.Map, JsonValueKind.Object):
                foreach (var entry in value.EnumerateObject())
                    Visit(entry.Value, code.Item!, writer?.Item, path + "[]");
                break;
            case (ShapeKind.Enum, JsonValueKind.Number) when value.TryGetDecimal(out var number):
                _found.Add(Constant(number, code, writer, path));
                break;
        }
    }

    private void VisitObject(JsonElement value, Shape declared, Shape? declaredByWriter, string path)
    {
        var code = BodyCheck.VariantOf(declared, value);
        var writer = declaredByWriter is null ? null : BodyCheck.VariantOf(declaredByWriter, value);
        foreach (var property in value.EnumerateObject())
        {
            var name = property.Name;
            var written = writer?.Member(name);
            var at = ShapeComparison.PathOf(path, name);
            if (code.Member(name) is { } member)
                Visit(property.Value, member.Shape, written?.Shape, at);
            else if (code.Unread.ContainsKey(name))
                _found.Add(new(at, name, written is null ? UnreadValue.Redundant : Of(written, property.Value)));
            else if (name != declared.Discriminator && !code.KeepsUnknown)
                _found.Add(new(at, name, written is null ? WithoutMember(name, declaredByWriter, writer) : Of(written, property.Value)));
        }
    }

    private static UnreadValue WithoutMember(string name, Shape? declared, Shape? writer)
    {
        if (writer?.Facts?.Computed?.ContainsKey(name) == true)
            return UnreadValue.Redundant;
        return writer?.Facts?.Open == true || name == declared?.Discriminator ? UnreadValue.Significant : UnreadValue.Unknown;
    }

    private static UnreadValue Of(ShapeMember member, JsonElement value) =>
        IsDefault(member, value) ? UnreadValue.Redundant : UnreadValue.Significant;

    private static bool IsDefault(ShapeMember member, JsonElement value)
    {
        if (member.Facts?.Default is { } json)
            return JsonElement.DeepEquals(value, JsonElement.Parse(json)) || IsNameOf(json, member.Shape.Underlying, value);
        var isZero = value.ValueKind == JsonValueKind.False
            || (value.ValueKind == JsonValueKind.Number && value.TryGetDouble(out var number) && number == 0);
        var mayHaveInitializer = member.Facts is not { Optional: false };
        return !mayHaveInitializer && (value.ValueKind == JsonValueKind.Null || (isZero && member.Shape.RejectsNull));
    }

    /// <summary>A default is recorded without the member's converter, which may write an enum by name.</summary>
    private static bool IsNameOf(string json, Shape shape, JsonElement value) => value.ValueKind == JsonValueKind.String
        && shape.Constants.Find(constant => constant.Text == value.GetString()) is { } named
        && json == named.Number.ToString(CultureInfo.InvariantCulture);

    /// <summary>A number that the writer does not define either is a combination of flags.</summary>
    private static UnreadMember Constant(decimal number, Shape code, Shape? writer, string path)
    {
        var meant = writer?.Constants.Find(constant => constant.Number == number);
        if (code.Constants.Exists(constant => constant.Number == number && (meant is null || Has(writer!, constant))))
            return new(path, null, UnreadValue.Redundant);
        meant ??= writer?.Constants.Find(flag => !Has(code, flag) && HasFlag(number, flag.Number));
        return meant is null ? new(path, null, UnreadValue.Unknown) : new($"{path} = {meant.Name}", null, UnreadValue.Significant);
    }

    private static bool HasFlag(decimal number, decimal flag) => flag > 0 && ((Int128)number & (Int128)flag) == (Int128)flag;

    private static bool Has(Shape shape, ShapeConstant wanted) =>
        shape.Constants.Exists(constant => constant.Number == wanted.Number && constant.Name == wanted.Name);
}
