using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>
/// Finds the members whose default has changed while stored values depend on it. A value that lacks a member means what the releases after
/// it have read, so this needs two shapes: one that wrote the value, and one that recorded the default.
/// </summary>
internal static class DefaultComparison
{
    /// <param name="comparison">The stored shapes, matched with the code.</param>
    /// <param name="counts">Whether the defaults of the stored shape of an index still count.</param>
    public static IEnumerable<ShapeChange> Of(ShapeComparison comparison, Func<int, bool> counts)
    {
        var objects = comparison.Pairs.Where(pair => pair.Stored.Kind == ShapeKind.Object && pair.Code.Kind == ShapeKind.Object);
        foreach (var pairs in objects.GroupBy(pair => pair.Code))
        {
            var found =
                from member in pairs.Key.Members
                from writer in pairs
                where writer.Stored.Member(member.Name) is { } own ? own.Facts is { Omitted: true } : !WasAbstract(writer.Stored)
                from reader in pairs
                where counts(reader.Origin) && (reader.Origin > writer.Origin || reader.Stored == writer.Stored)
                let change = ChangeOf(reader.Stored.Member(member.Name), pairs.Key, member, writer.Path)
                where change is not null
                select (change.Showing(writer.Stored, ShapeSign.Lacks, member.Name, reader.Stored), writer.Origin);
            foreach (var (change, origin) in found)
            {
                change.Origin = origin;
                yield return change;
            }
        }
    }

    private static bool WasAbstract(Shape stored) => stored.Facts?.Abstract ?? ShapeComparison.WasAbstract(stored);

    private static ShapeChange? ChangeOf(ShapeMember? old, Shape owner, ShapeMember member, string path)
    {
        if (old?.Facts?.Default is not { } before || member.IsRequired || Defaults.Now(owner, member) is not { } now
            || ShapeSource.Try(() => AreSame(old.Shape, JsonElement.Parse(before), member.Shape, JsonElement.Parse(now))))
            return null;
        // An upcast to the same type can replace a null with the old default.
        return new(now == "null" ? ShapeEffect.Missing : ShapeEffect.Misread,
            $"{ShapeChange.Where(ShapeComparison.PathOf(path, member.CodeName))} is {Describe(old.Shape, before)} in stored values that " +
            $"have no \"{member.Name}\", but would become {Describe(member.Shape, now)}. Keep its default, and set the new value where " +
            "the object is created.");
    }

    private static string Describe(Shape shape, string json) =>
        ShapeSource.Try(() => ConstantOf(shape.Underlying, JsonElement.Parse(json))?.Name) ?? json;

    /// <summary>Members that only one of two objects has are compared elsewhere.</summary>
    private static bool AreSame(Shape? stored, JsonElement before, Shape? code, JsonElement now)
    {
        (stored, code) = (stored?.Underlying, code?.Underlying);
        if (ConstantOf(stored, before) is { } old && code is { Kind: ShapeKind.Enum })
            return code.Constants.Exists(
                each => Is(each, now) && (each.Name == old.Name || (old.Text is not null && each.Text == old.Text)));
        if (before.ValueKind == JsonValueKind.Array && now.ValueKind == JsonValueKind.Array)
            return before.GetArrayLength() == now.GetArrayLength() && before.EnumerateArray().Zip(now.EnumerateArray())
                .All(pair => AreSame(stored?.Item, pair.First, code?.Item, pair.Second));
        if (before.ValueKind != JsonValueKind.Object || now.ValueKind != JsonValueKind.Object || stored?.Kind != ShapeKind.Object)
            return JsonElement.DeepEquals(before, now);
        return before.EnumerateObject().All(each => !now.TryGetProperty(each.Name, out var value)
            || AreSame(stored.Member(each.Name)?.Shape, each.Value, code?.Member(each.Name)?.Shape, value));
    }

    private static ShapeConstant? ConstantOf(Shape? shape, JsonElement value) => shape?.Constants.Find(constant => Is(constant, value));

    private static bool Is(ShapeConstant constant, JsonElement value) => value.ValueKind == JsonValueKind.Number
        ? value.TryGetDecimal(out var number) && number == constant.Number
        : value.ValueKind == JsonValueKind.String && value.GetString() == (constant.Text ?? constant.Name);
}
