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
        var records = earlier.Where(shape => shape is { Kind: StoredKind.State, Fingerprint: not null } && shape.Name == aggregate.Category)
            .ToList();
        return records.Exists(shape => shape.Fingerprint == aggregate.RecordedFingerprint
            || (aggregate.FoldOf(shape.Fingerprint!.Value) is { } fold && aggregate.BuiltFold.Matches(fold)))
            ? null
            : records.LastOrDefault();
    }

    /// <summary>The refusal of a changed fold, for a book in which some of its aggregates have lost events.</summary>
    /// <returns>Null if the application has not changed the fold, or accepts the change.</returns>
    public static string? RefusalOf(AggregateModel aggregate, ModelShapes shapes, IReadOnlyList<RecordedShape> earlier)
    {
        // A state that is overwritten does not depend on its earlier events.
        if (Replaced(aggregate, earlier) is not { Fingerprint: { } last } || aggregate.IsOverwritten
            || CodeOrigin.IsDaybook(aggregate.StateType.Assembly))
            return null;
        var former = aggregate.FoldOf(last);
        var id = TypeShape.IdOf(FormattableString.Invariant($"fold {aggregate.RecordedFingerprint}"));
        var acceptsNewShape = aggregate.Form.Shapes is var (own, _) && shapes.Known.IsAccepted(own)
            && !earlier.Any(shape => KnownShapes.Describes(shape, own) && shape.Id == own.Id);
        if (acceptsNewShape || shapes.Known.IsAccepted(aggregate.Category, id))
            return null;
        var harmless = former is null || aggregate.Fold.Unverified is not null ? ""
            : $"If both folds give the same states, mark the type with {aggregate.Fold.DeclarationFor(former.Value)}. ";
        return $"Such an aggregate would keep the state that the old code has made. {harmless}If the new code may apply only to its " +
            $"later events, call AcceptShape(\"{aggregate.Category}\", \"{id}\") on the builder.";
    }

    [LoggerMessage(1270, LogLevel.Information, "The fold of {State} has changed, so each aggregate is rebuilt from its events when it " +
        "is next used. If the change is harmless, mark the type with {Declaration}")]
    private static partial void LogChanged(ILogger logger, string state, string declaration);
}
