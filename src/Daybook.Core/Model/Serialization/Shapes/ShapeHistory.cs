namespace Daybook.Core.Model;

/// <summary>
/// The recorded shapes of one type, in the order in which releases have opened the book. A shape that appears again marks a rollback, or
/// the end of one. Not safe for several threads.
/// </summary>
/// <param name="records">The shapes, oldest first.</param>
internal sealed class ShapeHistory(List<RecordedShape> records)
{
    /// <summary>Programs that share a book for good may start in turns, which must not add records without end.</summary>
    private const int MaxReturns = 16;

    /// <summary>The index of the last accepted shape. The values of earlier shapes mean what that one has read.</summary>
    private readonly int _start = Math.Max(0, records.FindLastIndex(shape => shape.Supersedes is not null));

    private HashSet<(Shape?, ShapeSign, string, ShapeEffect, Shape?)>? _inherited;

    /// <summary>The shapes of the records.</summary>
    public Shape[] Shapes => field ??= [.. records.Select(record => record.Parse())];

    /// <summary>Whether a release with this shape has opened the book.</summary>
    public bool HasOpened(TypeShape type) => FirstDetailsOf(type) is null ? records.Exists(shape => shape.Id == type.Id)
        : records.Exists(shape => shape.Id == type.Id && shape.Details == type.Details);

    /// <summary>Whether a release with this shape has to add a record: it is new, has its first details, or returns.</summary>
    public bool NeedsRecord(TypeShape type)
    {
        int FirstOf(RecordedShape shape) => records.FindIndex(other => other.Id == shape.Id && other.Details == shape.Details);
        var (own, firsts) = (FirstOf(type.ToRecord()), records.ConvertAll(FirstOf));
        return own < 0 || (own != firsts[^1] && (own == firsts.Max() || records.Count - firsts.Max() <= MaxReturns));
    }

    /// <summary>The id for <c>AcceptShape</c>. That of the text stands for the first shape with this text.</summary>
    public string IdOf(TypeShape type) => FirstDetailsOf(type) is { } first && first != type.Details ? type.DetailedId : type.Id;

    /// <summary>What a type would misread of the values of all shapes that still count.</summary>
    public List<ShapeChange> ChangesOf(TypeShape type) => records.TrueForAll(type.ToRecord().IsSame) ? []
        : ChangesOf(type.Detailed).FindAll(change => !(type.FillsMissing && change.Effect == ShapeEffect.Missing));

    /// <summary>Whether the release that opened the book last has the same fault, so that it is not the new release's change.</summary>
    public bool IsInherited(ShapeChange change)
    {
        // An upcast may have filled in what is missing, and the record does not tell whether the last release had one.
        if (change.Effect == ShapeEffect.Missing && !WasRolledBack(change.Origin))
            return false;
        return (_inherited ??= [.. ChangesOf(Shapes[^1]).Select(KeyOf)]).Contains(KeyOf(change));
    }

    /// <summary>Whether a release with an earlier shape has opened the book after the last one with this shape.</summary>
    public bool WasRolledBack(int origin)
    {
        var first = records.FindIndex(records[origin].IsSame);
        return records.Skip(records.FindLastIndex(records[origin].IsSame) + 1).Any(later => records.FindIndex(later.IsSame) < first);
    }

    /// <summary>Whether a shape came after the first one that counts.</summary>
    public bool IsLater(int origin) => origin > _start && !records[origin].IsSame(records[_start]);

    private List<ShapeChange> ChangesOf(Shape code)
    {
        var comparison = new ShapeComparison(Shapes, code);
        var details = DefaultComparison.Of(comparison, Counts).ToList();
        foreach (var (stored, reader, path, origin) in comparison.Pairs.Where(pair => Counts(pair.Origin)))
        {
            var found = FactComparison.Of(stored, reader, path).Append(SampleComparison.Of(stored, reader, path)).OfType<ShapeChange>();
            foreach (var change in found)
            {
                change.Origin = origin;
                details.Add(change);
            }
        }
        details.ForEach(change => change.WasTolerated = true);
        return [.. comparison.Changes.Where(change => Counts(change.Origin)), .. details];
    }

    /// <summary>An accepted change also covers a rollback to a shape before it.</summary>
    private bool Counts(int origin) =>
        origin >= _start && (records[origin].IsSame(records[_start]) || records.FindIndex(records[origin].IsSame) >= _start);

    private string? FirstDetailsOf(TypeShape type) => records.Find(shape => shape.Id == type.Id && shape.Details is not null)?.Details;

    private static (Shape?, ShapeSign, string, ShapeEffect, Shape?) KeyOf(ShapeChange change) =>
        (change.Stored, change.Sign, change.Name, change.Effect, change.Sign == ShapeSign.Lacks ? change.Code : null);
}
