namespace Daybook.Core.Model;

/// <summary>A shape of a release that the running one does not descend from, and how the two differ.</summary>
internal sealed class NewerShape
{
    /// <param name="record">The shape.</param>
    /// <param name="code">The type in the running release.</param>
    /// <param name="isSuccessor">False for an abandoned release that came before the running one, which may add members to it.</param>
    public NewerShape(RecordedShape record, TypeShape code, bool isSuccessor)
    {
        var history = new ShapeHistory([record with { Supersedes = null }]);
        Id = record.Id;
        Shape = history.Shapes[0];
        var pairs = new ShapeComparison([Shape], code.Detailed).Pairs.FindAll(pair => pair.Stored.Kind == pair.Code.Kind);
        pairs.ForEach(pair => FollowRenames(pair.Stored, pair.Code));
        var removals = isSuccessor ? pairs.SelectMany(pair => Removals(pair.Stored, pair.Code, pair.Path)) : [];
        Changes = [.. removals, .. history.ChangesOf(code).Where(change => !change.IsUnrelated)];
        HasAdditions = pairs.Exists(pair => pair.Stored.Members.Exists(member => pair.Code.Member(member.Name) is null)
            || pair.Stored.Constants.Exists(constant => !Has(pair.Code, constant.Name)));
    }

    public string Id { get; }

    public Shape Shape { get; }

    /// <summary>What the code would misread, apart from additions.</summary>
    public ShapeChange[] Changes { get; }

    /// <summary>Whether it has a member of an object or an enum that the code lacks.</summary>
    public bool HasAdditions { get; }

    private static bool Has(Shape shape, string constant) => shape.Constants.Exists(each => each.Name == constant);

    /// <summary>A release that has renamed an enum member had to declare that its number keeps its meaning.</summary>
    private static void FollowRenames(Shape stored, Shape code)
    {
        foreach (var (index, constant) in stored.Constants.ToArray().Index().Where(each => !Has(code, each.Item.Name)))
        {
            var same = code.Constants.Find(own => own.Number == constant.Number && own.Text == constant.Text && !Has(stored, own.Name));
            if (same is not null)
                stored.Constants[index] = same;
        }
    }

    /// <summary>Only null or a parameter's default says what a value without the member means. A setter does not,
    /// unless the code omits the member itself.</summary>
    private static IEnumerable<ShapeChange> Removals(Shape stored, Shape code, string path) =>
        from member in code.Members
        where stored.Member(member.Name) is null && !ShapeComparison.WasAbstract(stored)
        where member.Shape.Kind != ShapeKind.Nullable && member.Facts is not ({ Null: true } or { Omitted: true })
        where member.Property?.AssociatedParameter is not { HasDefaultValue: true, IsMemberInitializer: false }
        select FactComparison.Change(ShapeComparison.PathOf(path, member.CodeName), "is missing, because that release has removed it.")
            .Showing(stored, ShapeSign.Lacks, member.Name);
}
