using static Daybook.Core.Model.FactComparison;

namespace Daybook.Core.Model;

/// <summary>Compares the facts of a stored object, its members and its derived types with those of the code.</summary>
internal static class MemberComparison
{
    public static IEnumerable<ShapeChange> Of(Shape stored, Shape code, string path) =>
        [.. OfRead(stored, code, path), .. OfUnread(stored, code, path), .. OfBase(stored, code, path), .. OfVariants(stored, code, path)];

    private static IEnumerable<ShapeChange> OfRead(Shape stored, Shape code, string path)
    {
        var matchesCase = code.Source?.Contract?.Options.PropertyNameCaseInsensitive == false;
        foreach (var member in code.Members)
        {
            var at = ShapeComparison.PathOf(path, member.CodeName);
            if (Displaced(stored.Members, code.Members, member) is { } moved)
                yield return new ShapeChange(ShapeEffect.Misread, ShapeChange.Renamed(at, member.Name, moved.Name).Text)
                    .Showing(stored, ShapeSign.Has, moved.Name);
            if (stored.Facts?.Computed?.GetValueOrDefault(member.Name) is { } text && ShapeParser.TryParse(text) is { } computed
                && ShapeComparison.Of([computed], member.Shape).Count > 0)
                yield return Change(at, $"would read what a computed property has stored as {text}. Give it another name.")
                    .Showing(stored, ShapeSign.Has, member.Name);
            if (stored.Member(member.Name) is not { } old)
                continue;
            if (old.Facts is { Position: > 0 } was && member.Facts is { Position: > 0 } now
                && (was.Position != now.Position || was.Marks != now.Marks))
                yield return Change(at, "has another position or other attributes, on which a custom serializer may depend. Keep both.")
                    .Showing(stored, ShapeSign.Value);
            if (matchesCase && !stored.Members.Exists(each => each.Name == member.Name))
                yield return ShapeChange.Renamed(at, member.Name, old.Name).Showing(stored, ShapeSign.Has, old.Name);
            if (OfNull(old.Shape, old.Facts?.Null, member.Shape, member.Facts!.Null, at) is { } change)
                yield return change;
            if (member.IsRequired && old.Facts is { Omitted: true, Required: false })
                yield return Change(at, "is required, but stored values may omit it. Do not require it.")
                    .Showing(stored, ShapeSign.Lacks, member.Name);
        }
    }

    /// <summary>What stored values have and the code does not read.</summary>
    private static IEnumerable<ShapeChange> OfUnread(Shape stored, Shape code, string path)
    {
        var now = code.Facts!;
        if (now.Closed && stored.Facts is { Open: true })
            yield return Change(path, "may have extension data, which it rejects. Allow unmapped members.")
                .Showing(stored, ShapeSign.Value);
        var written = stored.Members.Select(member => member.Name).Concat(stored.Facts?.Computed?.Keys.ToArray() ?? []);
        foreach (var name in written.Where(name => code.Member(name) is null))
        {
            var isComputed = now.Computed?.Keys.Contains(name, StringComparer.OrdinalIgnoreCase) == true;
            if (isComputed && stored.Member(name) is not null)
                yield return Change(ShapeComparison.PathOf(path, name), "is stored, but would be computed instead. Keep its setter.")
                    .Showing(stored, ShapeSign.Has, name);
            else if (now.Closed && !isComputed && !code.Unread.ContainsKey(name))
                yield return Change(path, $"may have \"{name}\", which it rejects. Keep that member, or allow unmapped members.")
                    .Showing(stored, ShapeSign.Has, name);
        }
    }

    /// <summary>The values of a base type itself, which have no discriminator.</summary>
    private static IEnumerable<ShapeChange> OfBase(Shape stored, Shape code, string path)
    {
        if (stored.Facts?.Abstract ?? stored.Members.Count == 0)
            yield break;
        if (code.IsAbstract)
            yield return Change(path, "may be stored without a discriminator, which an abstract type cannot read. Keep the type concrete.")
                .Showing(stored, ShapeSign.Lacks, code.Discriminator);
        foreach (var member in code.Members.Where(member => !member.IsOptional && ShapeComparison.WasAbstract(stored)))
        {
            yield return ShapeChange.Required(ShapeComparison.PathOf(path, member.CodeName), member)
                .Showing(stored, ShapeSign.Lacks, member.Name);
        }
    }

    private static IEnumerable<ShapeChange> OfVariants(Shape stored, Shape code, string path)
    {
        foreach (var variant in code.Variants)
        {
            if (stored.Variants.Find(each => each.Name == variant.Name)?.Facts is { } old && old.Numbered != variant.Facts!.Numbered)
                yield return Change(path, $"stores the type {variant.Name} as a {(old.Numbered ? "number" : "string")}. Keep that form.")
                    .Showing(stored, ShapeSign.Is, variant.Name);
            if (Displaced(stored.Variants, code.Variants, variant) is { } moved)
                yield return Change(path, $"stores a {variant.CodeName} as \"{moved.Name}\", which names another type. Keep the " +
                    "discriminators of existing types.", ShapeEffect.Misread).Showing(stored, ShapeSign.Is, moved.Name);
        }
    }

    /// <summary>
    /// The stored entry of a member or derived type whose stored name now belongs to another one that existed then. A new one may take over
    /// a name, which is how an old form is kept, but not a number.
    /// </summary>
    private static ShapeMember? Displaced(List<ShapeMember> stored, List<ShapeMember> code, ShapeMember member) =>
        stored.Find(each => AreEqual(each.CodeName, member.CodeName)) is { Facts: { } facts } old && !AreEqual(old.Name, member.Name)
        && code.Find(each => each.Name == old.Name) is { } heir && !AreEqual(heir.CodeName, old.CodeName)
        && (facts.Numbered || stored.Exists(each => AreEqual(each.CodeName, heir.CodeName)))
            ? old
            : null;

    private static bool AreEqual(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);
}
