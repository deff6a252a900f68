namespace Daybook.Core.Model;

/// <summary>Compares the facts of a stored value with those of the code that reads it. What was not recorded proves nothing.</summary>
internal static class FactComparison
{
    public static IEnumerable<ShapeChange> Of(Shape stored, Shape code, string path)
    {
        if (code.Facts is not { } now || stored.Kind != code.Kind)
            return [];
        return stored.Kind switch
        {
            ShapeKind.Object => MemberComparison.Of(stored, code, path),
            ShapeKind.List or ShapeKind.Map => OfCollection(stored, code, now, path),
            _ when stored.Facts is { Quoted: true } old && now.Strict && !(now.Quoted && old.Strict) =>
            [
                Change(path, "may be stored as a string, which it cannot read. Keep its [JsonNumberHandling].")
                    .Showing(stored, ShapeSign.Value),
            ],
            _ => [],
        };
    }

    /// <summary>A reference type reads null despite its annotation, so an upcast can still replace it.</summary>
    public static ShapeChange? OfNull(Shape stored, bool? mayBeNull, Shape code, bool? allowsNull, string path) =>
        (mayBeNull == true && code.RejectsNull) || ((mayBeNull == true || stored.Kind == ShapeKind.Nullable) && allowsNull == false)
            ? Change(path, "may be stored as null, which its type does not allow. Keep it nullable.",
                code.RejectsNull ? ShapeEffect.Member : ShapeEffect.Missing).Showing(stored.Underlying, ShapeSign.Null)
            : null;

    public static ShapeChange Change(string path, string text, ShapeEffect effect = ShapeEffect.Member) =>
        new(effect, $"{ShapeChange.Where(path)} {text}");

    private static IEnumerable<ShapeChange> OfCollection(Shape stored, Shape code, ValueFacts now, string path)
    {
        if (OfNull(stored.Item!, stored.Facts?.NullItems, code.Item!, now.NullItems, path + "[]") is { } change)
            yield return change;
        if (stored.Facts is not { } old)
            yield break;
        var (item, reader) = (stored.Item!.Underlying, code.Item!.Underlying);
        if (old.Base64 != now.Base64)
            yield return Change(path, $"is stored as {FormOf(old)}, but would be read as {FormOf(now)}. Keep its type.")
                .Showing(stored, ShapeSign.Unfit, code: code);
        if (now.Set && !old.Set)
            yield return Change(path, "is stored as a list, but would be read as a set, which loses its order and duplicates. Keep a list.")
                .Showing(stored, ShapeSign.Repeats);
        else if (now.Set && !reader.IsOpaque && item.Members.Find(member => reader.Member(member.Name) is null) is { } removed)
            yield return Change(path, $"is a set, and would lose the items that differ only in \"{removed.Name}\". Keep that member.")
                .Showing(item, ShapeSign.Has, removed.Name);
    }

    private static string FormOf(ValueFacts list) => list.Base64 ? "a base64 string" : "a list";
}
