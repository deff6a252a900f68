namespace Daybook.Core.Model;

/// <summary>A type that no longer matches what the book has recorded.</summary>
internal sealed record ShapeMismatch(TypeShape Type, IReadOnlyList<ShapeChange> Changes)
{
    public string Message => Type.Explain(Changes);
}

/// <summary>Compares the types of a release with the shapes that a book has recorded. Does no I/O.</summary>
internal sealed class ShapePlan
{
    private readonly ModelShapes _model;

    /// <param name="model">The release.</param>
    /// <param name="recorded">The book's shapes, oldest first.</param>
    /// <param name="sendsCommands">Whether commands travel between processes.</param>
    public ShapePlan(ModelShapes model, IReadOnlyList<RecordedShape> recorded, bool sendsCommands)
    {
        _model = model;
        var byName = recorded.ToLookup(shape => (shape.Kind, shape.Name));
        foreach (var type in model.Types)
        {
            List<RecordedShape> history = [.. byName[(type.Kind, type.Name)]];
            if (type.Kind is StoredKind.Event or StoredKind.Result)
                CheckAll(type, history);
            else if (type.Kind == StoredKind.State || model.HasTimers || sendsCommands)
                RecordOnly(type, history);
        }
    }

    /// <summary>The shapes to record.</summary>
    public List<RecordedShape> Additions { get; } = [];

    /// <summary>The types that keep the book from opening.</summary>
    public List<ShapeMismatch> Mismatches { get; } = [];

    /// <summary>The types of an earlier release that may misread what a later one has stored.</summary>
    public List<ShapeMismatch> Rollbacks { get; } = [];

    /// <summary>The commands whose pending timers will fail.</summary>
    public List<ShapeMismatch> Timers { get; } = [];

    /// <summary>The states with a new shape that may be unable to read earlier snapshots.</summary>
    public List<TypeShape> ChangedStates { get; } = [];

    /// <summary>The stored names of the events and results for which a change was accepted, now or earlier.</summary>
    public HashSet<string> Accepted { get; } = new(StringComparer.Ordinal);

    /// <summary>Why the book does not open; null if it does. It includes the commands, so that accepting only the events does not make
    /// timers fail unexpectedly.</summary>
    public string? Refusal => Mismatches.Count == 0 ? null : string.Join(' ', Mismatches.Select(found => found.Message)
        .Concat(Timers.Select(found => $"{found.Message} Until then, pending timers with this command will fail, if there are any.")));

    /// <summary>Accepts a mismatch because the book has no value of the type.</summary>
    public void Replace(ShapeMismatch unused)
    {
        Mismatches.Remove(unused);
        Additions.Add(unused.Type.ToRecord(Supersession.Unused));
    }

    /// <summary>Events and results do not name their shape, so the code must read all shapes that the book has had.</summary>
    private void CheckAll(TypeShape type, List<RecordedShape> history)
    {
        var isAccepted = _model.Known.IsAccepted(type);
        if (isAccepted || history.Exists(shape => shape.Supersedes == Supersession.Accepted))
            Accepted.Add(type.Name);
        history = Since(history, shape => shape.Supersedes == Supersession.Unused);
        if (isAccepted)
        {
            if (!history.Contains(type.ToRecord(Supersession.Accepted)))
                Additions.Add(type.ToRecord(Supersession.Accepted));
            return;
        }
        var changes = ChangesOf(type, Since(history, shape => shape.Supersedes is not null));
        var hasOpened = history.Exists(shape => shape.Id == type.Id);
        if (changes.Count > 0)
            (hasOpened ? Rollbacks : Mismatches).Add(new(type, changes));
        else if (!hasOpened)
            Additions.Add(type.ToRecord());
    }

    /// <summary>Snapshots and stored commands name their shape, and are checked when they are read.</summary>
    private void RecordOnly(TypeShape type, List<RecordedShape> history)
    {
        if (history.Contains(type.ToRecord()))
            return;
        Additions.Add(type.ToRecord());
        if (type.Kind == StoredKind.Command && _model.HasTimers && !_model.Known.IsAccepted(type)
            && ChangesOf(type, history.TakeLast(1)) is { Count: > 0 } changes)
            Timers.Add(new(type, changes));
        if (type.Kind == StoredKind.State && !_model.Known.IsAccepted(type) && !history.Exists(shape => shape.Id == type.Id)
            && ChangesOf(type, history).Count > 0)
            ChangedStates.Add(type);
    }

    private static List<ShapeChange> ChangesOf(TypeShape type, IEnumerable<RecordedShape> history) =>
        history.All(shape => shape.Id == type.Id) ? []
        : [.. ShapeComparison.Of(history.Select(shape => shape.Parse()), type.Shape)
            .Where(change => !(type.FillsMissing && change.Effect == ShapeEffect.Missing))];

    private static List<RecordedShape> Since(List<RecordedShape> history, Predicate<RecordedShape> isStart) =>
        history[Math.Max(0, history.FindLastIndex(isStart))..];
}
