using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>Finds the folds that are new to a book, which records each fingerprint with its state's shape.</summary>
internal static partial class FoldChanges
{
    /// <summary>
    /// Marks a book in which Daybook 0.7.0 or later has recorded folds. Until then no changed fold is refused, because the upgrade may
    /// come with another compiler, which changes folds too.
    /// </summary>
    public static RecordedShape Mark { get; } = new(StoredKind.Keys, "(folds)", TypeShape.IdOf("[]"), "[]");

    /// <summary>Logs the changed folds of a release that was admitted.</summary>
    /// <param name="model">The release.</param>
    /// <param name="earlier">What the book had recorded before this release, oldest first.</param>
    /// <param name="logger">Receives the findings.</param>
    public static void Report(BookModel model, IReadOnlyList<RecordedShape> earlier, ILogger logger)
    {
        foreach (var aggregate in model.Aggregates.Where(each => each.Fold.Unverified is null)) // the model has a warning for the others
        {
            if (Replaced(aggregate, earlier)?.Fingerprint is { } last && aggregate.FoldOf(last) is { } former)
                LogChanged(logger, aggregate.StateType.Name, aggregate.Fold.DeclarationFor(former));
        }
    }

    /// <summary>The last record of a state, if no release has had its present fold. A rollback therefore has none.</summary>
    public static RecordedShape? Replaced(AggregateModel aggregate, IReadOnlyList<RecordedShape> earlier)
    {
        if (aggregate.Dependency is not null || !aggregate.Form.IsStored)
            return null;
        var records = RecordsOf(aggregate, earlier);
        return records.Exists(shape => HasFold(aggregate, shape)) ? null : records.LastOrDefault();
    }

    /// <summary>The refusal of a changed fold, for a book in which some of its aggregates have lost events.</summary>
    /// <returns>Null if the application has not changed the fold, or accepts the change.</returns>
    public static string? RefusalOf(AggregateModel aggregate, ModelShapes shapes, IReadOnlyList<RecordedShape> earlier)
    {
        // A state that is overwritten does not depend on its earlier events.
        if ((Replaced(aggregate, earlier) ?? ReplacedLateBound(aggregate, earlier)) is not { Fingerprint: { } last } replaced
            || aggregate.IsOverwritten || CodeOrigin.IsDaybook(aggregate.StateType.Assembly)
            || OnlyAddsEvents(aggregate, replaced, earlier))
            return null;
        var former = last == aggregate.RecordedFingerprint ? null : aggregate.FoldOf(last);
        var id = IdOf(aggregate);
        var acceptsNewShape = aggregate.Form.Shapes is var (own, _) && shapes.Known.IsAccepted(own)
            && !earlier.Any(shape => KnownShapes.Describes(shape, own) && shape.Id == own.Id);
        if (acceptsNewShape || shapes.Known.IsAccepted(aggregate.Category, id))
            return null;
        var harmless = former is null || aggregate.Fold.Unverified is not null ? ""
            : $"If both folds give the same states, mark the type with {aggregate.Fold.DeclarationFor(former.Value)}. ";
        return $"Such an aggregate would keep the state that the old code has made. {harmless}If the new code may apply only to its " +
            $"later events, call AcceptShape(\"{aggregate.Category}\", \"{id}\") on the builder.";
    }

    /// <summary>The id with which <c>AcceptShape</c> accepts the present fold.</summary>
    public static string IdOf(AggregateModel aggregate) =>
        TypeShape.IdOf(FormattableString.Invariant($"fold {aggregate.RecordedFingerprint}{aggregate.BuiltFold.LateBound}"));

    private static List<RecordedShape> RecordsOf(AggregateModel aggregate, IReadOnlyList<RecordedShape> earlier) =>
        [.. earlier.Where(shape => shape is { Kind: StoredKind.State, Fingerprint: not null } && shape.Name == aggregate.Category)];

    private static bool HasFold(AggregateModel aggregate, RecordedShape shape) => shape.Fingerprint == aggregate.RecordedFingerprint
        || (aggregate.FoldOf(shape.Fingerprint!.Value) is { } fold && aggregate.BuiltFold.Matches(fold));

    /// <summary>The last record with the same fold, if no release has had the code that the fold now calls by name.</summary>
    private static RecordedShape? ReplacedLateBound(AggregateModel aggregate, IReadOnlyList<RecordedShape> earlier)
    {
        if (aggregate is not { Dependency: null, Form.IsStored: true, BuiltFold.LateBound: { } code })
            return null;
        var records = RecordsOf(aggregate, earlier).FindAll(shape => shape.LateBound is not null && HasFold(aggregate, shape));
        return records.Exists(shape => shape.LateBound == code) ? null : records.LastOrDefault();
    }

    /// <summary>Whether the fold is a recorded one, apart from event types that are new to the book and that no upcast makes.</summary>
    private static bool OnlyAddsEvents(AggregateModel aggregate, RecordedShape replaced, IReadOnlyList<RecordedShape> earlier)
    {
        var events = aggregate.Codec.Registered;
        var stored = earlier.Where(shape => shape.Kind == StoredKind.Event).Select(shape => shape.Name).ToHashSet();
        var byAge = events.Types.ToLookup(each => stored.Contains(each.Key) || CodeOrigin.IsDaybook(each.Value.Assembly)
            || events.Upcasts.Any(upcast => upcast.To.IsAssignableFrom(each.Value)));
        var fold = FoldIdentity.Of(aggregate, events with { Types = byAge[true].ToDictionary() }, static _ => { }, out _, IsNew);
        return (replaced.Fold ?? aggregate.FoldOf(replaced.Fingerprint!.Value)) is { } former
            && (fold.Recorded == former || fold.Matches(former)) && (replaced.LateBound is null || replaced.LateBound == fold.LateBound);

        bool IsNew(Type parameter) => byAge[false].Any(each => parameter.IsAssignableFrom(each.Value))
            && !byAge[true].Any(each => parameter.IsAssignableFrom(each.Value));
    }

    [LoggerMessage(1270, LogLevel.Information, "The fold of {State} has changed, so each aggregate is rebuilt from its events when it " +
        "is next used. If the change is harmless, mark the type with {Declaration}")]
    private static partial void LogChanged(ILogger logger, string state, string declaration);
}
