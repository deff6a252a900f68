namespace Daybook.Core.Model;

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
            else if (type.Kind == StoredKind.State || (model.HasTimers && !type.IsOnlySent) || sendsCommands)
                RecordOnly(type, history);
        }
    }

    /// <summary>The shapes to record.</summary>
    public List<RecordedShape> Additions { get; } = [];

    /// <summary>The types that keep the book from opening.</summary>
    public List<ShapeMismatch> Mismatches { get; } = [];

    /// <summary>The types that open the book although they may misread what another release has stored.</summary>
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

    /// <summary>Admits a mismatch that the release has not caused, or that affects no stored value.</summary>
    public void Tolerate(ShapeMismatch harmless)
    {
        Mismatches.Remove(harmless);
        Rollbacks.Add(harmless);
        Additions.Add(harmless.Type.ToRecord());
    }

    /// <summary>Events and results do not name their shape, so the code must read all shapes that the book has had.</summary>
    private void CheckAll(TypeShape type, List<RecordedShape> records)
    {
        var id = new ShapeHistory(records).IdOf(type);
        var isAccepted = _model.Known.IsAccepted(type.Name, id) || _model.Known.IsAccepted(type.Name, type.DetailedId);
        if (isAccepted || records.Exists(shape => shape.Supersedes == Supersession.Accepted))
            Accepted.Add(type.Name);
        records = records[Math.Max(0, records.FindLastIndex(shape => shape.Supersedes == Supersession.Unused))..];
        if (isAccepted && !records.Exists(shape => shape.Supersedes == Supersession.Accepted && shape.Id == type.Id
            && (shape.Details is null ? id == type.Id : shape.Details == type.Details)))
        {
            Additions.Add(type.ToRecord(Supersession.Accepted));
            return;
        }
        var history = new ShapeHistory(records);
        var changes = isAccepted ? [] : history.ChangesOf(type);
        // The values of a release that was rolled back are checked as they are read.
        changes.RemoveAll(change => change.IsUnrelated
            && (history.HasOpened(type) || history.WasRolledBack(change.Origin) || history.IsInherited(change)));
        var own = history.HasOpened(type) ? []
            : changes.FindAll(change => history.WasRolledBack(change.Origin) || !history.IsInherited(change));
        if (own.Count > 0)
        {
            Mismatches.Add(new(type, own) { Id = id, History = history });
            return;
        }
        if (changes.Count > 0)
            Rollbacks.Add(new(type, changes) { Id = id });
        if (history.NeedsRecord(type))
            Additions.Add(type.ToRecord());
    }

    /// <summary>Snapshots and stored commands name their shape, and are checked when they are read.</summary>
    private void RecordOnly(TypeShape type, List<RecordedShape> records)
    {
        if (records.Exists(shape => shape with { Replaces = false, Fold = null } == type.ToRecord() with { Fold = null }))
            return;
        var history = new ShapeHistory(records);
        var isChecked = !type.IsOnlySent && !_model.Known.IsAccepted(type) && !history.HasOpened(type);
        var found = isChecked ? history.ChangesOf(type) : [];
        var replaces = found.Exists(change => change.IsUnrelated && (records[^1].Replaces || !history.IsInherited(change)));
        Additions.Add(type.ToRecord() with { Replaces = replaces });
        found.RemoveAll(change => change.IsUnrelated && !replaces);
        // The last release has announced the changes before it, but an old timer may depend on its defaults.
        bool IsNew(ShapeChange change) => change.Origin == records.Count - 1 || change is { Sign: ShapeSign.Lacks, Code: not null };
        if (type.Kind == StoredKind.Command && _model.HasTimers && found.FindAll(IsNew) is [_, ..] changes)
            Timers.Add(new(type, changes));
        if (type.Kind == StoredKind.State && found.Count > 0)
            ChangedStates.Add(type);
    }
}
