namespace Daybook.Core.Model;

/// <summary>
/// Compares what the texts of shapes describe. The book and the lock file both use it. The code is compared with every earlier shape, so a
/// rename is found even if one release removed the member and another added it.
/// </summary>
internal sealed class ShapeComparison
{
    private readonly HashSet<(Shape Stored, Shape Code)> _seen = [];
    private readonly List<(ShapeMember Member, string Path, Shape Stored, ShapeMember[] Removed, int Origin)> _added = [];

    /// <summary>Removed members that once existed next to a member of the code, which is therefore not their new name.</summary>
    private readonly HashSet<(ShapeMember Member, string Removed)> _coexisted = [];

    /// <summary>The index of the stored shape that the constructor is comparing.</summary>
    private readonly int _origin;

    /// <param name="stored">The shapes in which values may have been stored.</param>
    /// <param name="code">The shape of the code that reads them.</param>
    public ShapeComparison(IEnumerable<Shape> stored, Shape code)
    {
        foreach (var shape in stored)
        {
            Compare(shape, code, "");
            _origin++;
        }
        foreach (var (member, path, owner, removed, origin) in _added)
        {
            _origin = origin;
            Added(member, path, owner, removed);
        }
    }

    /// <summary>The incompatible differences, once for each stored shape that has them.</summary>
    public List<ShapeChange> Changes { get; } = [];

    /// <summary>The parts of the stored shapes that fit a part of the code, as far as the texts tell.</summary>
    public List<(Shape Stored, Shape Code, string Path, int Origin)> Pairs { get; } = [];

    /// <summary>The incompatible differences, each once.</summary>
    public static IReadOnlyList<ShapeChange> Of(IEnumerable<Shape> stored, Shape code) =>
        [.. new ShapeComparison(stored, code).Changes.GroupBy(change => change.Text).Select(same => same.First())];

    /// <summary>The path of a member, as the code spells it.</summary>
    public static string PathOf(string outer, string member) => outer.Length == 0 ? member : $"{outer}.{member}";

    /// <summary>Whether every value of an object was of a derived type.</summary>
    public static bool WasAbstract(Shape stored) => stored.Variants.Count > 0 && stored.Members.Count == 0;

    private void Compare(Shape stored, Shape code, string path)
    {
        var (from, to) = (stored.Underlying, code.Underlying);
        var isOpaque = from.IsOpaque || to.IsOpaque;
        if (stored.Kind == ShapeKind.Nullable && code.RejectsNull)
            Add(ShapeChange.Retyped(path, stored, code).Showing(from, ShapeSign.Null));
        if (!isOpaque && !Fits(from, to))
        {
            var sign = from.Kind == ShapeKind.Object || to.Kind == ShapeKind.Object ? ShapeSign.Value : ShapeSign.Unfit;
            Add(ShapeChange.Retyped(path, stored, code).Showing(from, sign, code: to));
            return;
        }
        if (!_seen.Add((from, to)))
            return;
        Pairs.Add((from, to, path, _origin));
        if (!isOpaque)
            CompareParts(from, to, path);
    }

    private void CompareParts(Shape stored, Shape code, string path)
    {
        if (stored.Kind == ShapeKind.Enum && code.Kind == ShapeKind.Enum)
            EnumComparison.Of(stored, code, path).ToList().ForEach(Add);
        else if (stored.Kind == ShapeKind.Object)
            CompareObjects(stored, code, path);
        else if (stored.Item is not null)
            Compare(stored.Item, code.Item!, path + "[]");
        if (stored.Key is not null)
            Compare(stored.Key, code.Key!, PathOf(path, "Keys"));
    }

    /// <summary>Whether the outermost JSON value can be read.</summary>
    private static bool Fits(Shape stored, Shape code) => (stored.Kind, code.Kind) switch
    {
        (ShapeKind.Named, ShapeKind.Named) => Scalars.Reads(stored.Name, code.Name),
        (ShapeKind.Named, ShapeKind.Enum) => Scalars.IsInteger(stored.Name),
        (ShapeKind.Enum, ShapeKind.Named) => EnumComparison.IsByName(stored) ? code.Name == "string" : Scalars.Reads("int", code.Name),
        (ShapeKind.Enum, ShapeKind.Enum) => !EnumComparison.IsByName(stored) || EnumComparison.IsByName(code),
        (ShapeKind.Object, ShapeKind.Object) => stored.Variants.Count > 0 ? stored.Discriminator == code.Discriminator
            : (!code.IsAbstract || stored.Members.Count == 0) && (code.Variants.Count == 0 || stored.Member(code.Discriminator) is null),
        _ => stored.Kind == code.Kind,
    };

    private void CompareObjects(Shape stored, Shape code, string path)
    {
        var removed = stored.Members.Where(old => code.Member(old.Name) is null).ToArray();
        foreach (var member in WasAbstract(stored) ? [] : code.Members)
        {
            if (stored.Member(member.Name) is not { } old)
            {
                _added.Add((member, PathOf(path, member.CodeName), stored, removed, _origin));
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
                Add(ShapeChange.Dropped(path, "a [JsonDerivedType]", variant.Name).Showing(stored, ShapeSign.Is, variant.Name));
        }
    }

    private void Added(ShapeMember member, string path, Shape stored, ShapeMember[] removed)
    {
        var replaced = Array.FindAll(removed, old => !_coexisted.Contains((member, old.Name)));
        var renamed = Array.FindAll(replaced, old => Renames.IsPossible(old, member));
        foreach (var old in member.IsOptional && renamed.Length == 0 ? replaced : [])
            Add(ShapeChange.Replaced(path, old.Name).Showing(stored, ShapeSign.Has, old.Name));
        foreach (var old in renamed)
        {
            Add(ShapeChange.Renamed(path, member.Name, old.Name).Showing(stored, ShapeSign.Has, old.Name));
            Changes[Changes.Count - 1].WasTolerated = member.IsOptional && !Renames.AreAlike(old.Shape, member.Shape);
        }
        if (!member.IsOptional) // a value may lack the old name too; the message for the rename then covers it
            Add((renamed.Length == 0 ? ShapeChange.Required(path, member) : ShapeChange.Renamed(path, member.Name, renamed[0].Name))
                .Showing(stored, ShapeSign.Lacks, member.Name));
    }

    private void Add(ShapeChange change)
    {
        change.Origin = _origin;
        Changes.Add(change);
    }
}
