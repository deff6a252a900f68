namespace Daybook.Core.Model;

/// <summary>
/// Decides whether code reads stored values with their original meaning. The book, the release check and the lock file all use it. The
/// code is compared with every earlier shape, so a rename is found even if one release removed the member and another added it.
/// </summary>
internal sealed class ShapeComparison
{
    private readonly HashSet<(Shape Stored, Shape Code)> _seen = [];
    private readonly List<ShapeChange> _changes = [];
    private readonly List<(ShapeMember Member, string Path, ShapeMember[] Removed)> _added = [];

    /// <summary>Removed members that once existed next to a member of the code, which is therefore not their new name.</summary>
    private readonly HashSet<(ShapeMember Member, string Removed)> _coexisted = [];

    /// <param name="stored">The shapes in which values may have been stored.</param>
    /// <param name="code">The shape of the code that reads them.</param>
    public static IReadOnlyList<ShapeChange> Of(IEnumerable<Shape> stored, Shape code)
    {
        var comparison = new ShapeComparison();
        foreach (var shape in stored)
            comparison.Compare(shape, code, "");
        foreach (var (member, path, removed) in comparison._added)
            comparison.Added(member, path, removed);
        return [.. comparison._changes.GroupBy(change => change.Text).Select(same => same.First())];
    }

    /// <summary>The path of a member, as the code spells it.</summary>
    public static string PathOf(string outer, string member) => outer.Length == 0 ? member : $"{outer}.{member}";

    private void Compare(Shape stored, Shape code, string path)
    {
        var (from, to) = (stored.Underlying, code.Underlying);
        if (from.IsOpaque || to.IsOpaque)
            return;
        if (!Fits(from, to) || (stored.Kind == ShapeKind.Nullable && code.Kind is not (ShapeKind.Nullable or ShapeKind.Object)
            && code.Name != "string"))
            _changes.Add(ShapeChange.Retyped(path, stored, code));
        else if (from.Kind == ShapeKind.Enum && to.Kind == ShapeKind.Enum)
            _changes.AddRange(EnumComparison.Of(from, to, path));
        else if (from.Kind == ShapeKind.Object && _seen.Add((from, to)))
            CompareObjects(from, to, path);
        else if (from.Item is not null)
            Compare(from.Item, to.Item!, path + "[]");
        if (from.Key is not null && to.Key is not null)
            Compare(from.Key, to.Key, PathOf(path, "Keys"));
    }

    /// <summary>Whether the outermost JSON value can be read.</summary>
    private static bool Fits(Shape stored, Shape code) => (stored.Kind, code.Kind) switch
    {
        (ShapeKind.Named, ShapeKind.Named) => Scalars.Reads(stored.Name, code.Name),
        (ShapeKind.Named, ShapeKind.Enum) => Scalars.IsInteger(stored.Name) || (stored.Name == "string" && EnumComparison.IsByName(code)),
        (ShapeKind.Enum, ShapeKind.Named) => EnumComparison.IsByName(stored) ? code.Name == "string" : Scalars.Reads("int", code.Name),
        (ShapeKind.Enum, ShapeKind.Enum) => !EnumComparison.IsByName(stored) || EnumComparison.IsByName(code),
        (ShapeKind.Object, ShapeKind.Object) => stored.Variants.Count > 0 ? stored.Discriminator == code.Discriminator
            : !code.IsAbstract || stored.Members.Count == 0,
        _ => stored.Kind == code.Kind,
    };

    private void CompareObjects(Shape stored, Shape code, string path)
    {
        var removed = stored.Members.Where(old => code.Member(old.Name) is null).ToArray();
        var wasAbstract = stored.Variants.Count > 0 && stored.Members.Count == 0;
        foreach (var member in wasAbstract ? [] : code.Members)
        {
            if (stored.Member(member.Name) is not { } old)
            {
                _added.Add((member, PathOf(path, member.CodeName), removed));
                continue;
            }
            _coexisted.UnionWith(removed.Select(other => (member, other.Name)));
            Compare(old.Shape, member.Shape, PathOf(path, member.CodeName));
        }
        foreach (var variant in stored.Variants)
        {
            if (code.Variants.Find(now => now.Name == variant.Name) is { } derived)
                Compare(variant.Shape, derived.Shape, $"{path}({derived.CodeName})");
            else
                _changes.Add(ShapeChange.Dropped(path, "a [JsonDerivedType]", variant.Name));
        }
    }

    private void Added(ShapeMember member, string path, ShapeMember[] removed)
    {
        if (Array.Find(removed, old => !_coexisted.Contains((member, old.Name)) && AreAlike(old.Shape, member.Shape)) is { } renamed)
            _changes.Add(ShapeChange.Renamed(path, member.Name, renamed.Name));
        else if (!member.IsOptional)
            _changes.Add(ShapeChange.Required(path, member.Name));
    }

    /// <summary>Whether two members could be the same one under two names.</summary>
    private static bool AreAlike(Shape stored, Shape code)
    {
        var (from, to) = (stored.Underlying, code.Underlying);
        return from.Kind == to.Kind && from.Kind switch
        {
            ShapeKind.Named => from.Name == to.Name || (Scalars.IsInteger(from.Name) && Scalars.IsInteger(to.Name))
                || (Scalars.IsFraction(from.Name) && Scalars.IsFraction(to.Name)),
            ShapeKind.Enum => from.Constants.Exists(old => to.Constants.Exists(now => now.Name == old.Name)),
            ShapeKind.Object => from.Members.Exists(old => to.Member(old.Name) is not null)
                || (from.Variants.Count > 0 && to.Variants.Count > 0),
            _ => AreAlike(from.Item!, to.Item!),
        };
    }
}
