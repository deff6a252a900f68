namespace Daybook.Core.Model;

/// <summary>Finds the stored enum values that would be read as another member, or not at all.</summary>
internal static class EnumComparison
{
    public static bool IsByName(Shape shape) => shape.Constants.Exists(constant => constant.Text is not null);

    public static IEnumerable<ShapeChange> Of(Shape stored, Shape code, string path) =>
        stored.Constants.Select(constant => ChangeOf(constant, stored, code, path)?.Showing(stored, ShapeSign.Is, constant.Stored))
            .OfType<ShapeChange>();

    private static ShapeChange? ChangeOf(ShapeConstant constant, Shape stored, Shape code, string path)
    {
        var readAs = code.Constants.FindAll(now => constant.Text is null ? now.Number == constant.Number
            : string.Equals(now.Text, constant.Text, StringComparison.OrdinalIgnoreCase));
        if (readAs.Exists(now => now.Name == constant.Name))
            return null;
        if (constant.Text is not null && readAs.Count == 0)
            return ShapeChange.Dropped(path, $"a member of {code.Name}", constant.Text);
        // A member may be removed or lose an alias. One that is stored by name may also be renamed, if it keeps its stored name.
        var isHarmless = !code.Constants.Exists(now => now.Name == constant.Name) && (readAs.Count == 0 || constant.Text is not null
            || readAs.Exists(now => stored.Constants.Exists(old => old.Name == now.Name && old.Number == now.Number)));
        return isHarmless ? null : ShapeChange.Redefined(path, code, constant, readAs.Count == 0 ? null : readAs[0]);
    }
}
