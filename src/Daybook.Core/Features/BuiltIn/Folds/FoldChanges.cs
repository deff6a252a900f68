using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Reports the folds that are new to a book, when it opens or a plugin is replaced. The book records each fingerprint with its state's
/// shape. The first fold that it has recorded for a category also stands for the snapshots that name none.
/// </summary>
internal static partial class FoldChanges
{
    /// <summary>Call it before the book serves a model.</summary>
    /// <param name="storage">The store of the book.</param>
    /// <param name="model">The release.</param>
    /// <param name="earlier">What the book had recorded before this release, oldest first.</param>
    /// <param name="logger">Receives the findings.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public static async ValueTask AdmitAsync(
        StoredBook storage, BookModel model, IReadOnlyList<RecordedShape> earlier, ILogger logger, CancellationToken cancellationToken)
    {
        bool? lacksEvents = null;
        foreach (var aggregate in model.Aggregates.Where(each => each.Dependency is null && each.Form.IsStored))
        {
            // Without a recorded shape, 0.2.0 cannot tell that it may use a snapshot with a new fingerprint in place of deleted events.
            if (storage.Level < BookLevels.V03 && aggregate.Form.Shapes is null && !aggregate.Fold.IsVersioned)
                aggregate.Fold = FoldIdentity.Unknown;
            var former = FormerFold(aggregate, earlier);
            ContinueUnrecorded(aggregate, earlier, isShared: storage.Level < BookLevels.V03);
            if (former is null || aggregate.Fold.Unverified is not null) // the model has a warning for the latter
                continue;
            var declaration = aggregate.Fold.DeclarationFor(former.Value);
            if (aggregate.Fold.Matches(former.Value))
                LogUnrecorded(logger, aggregate.StateType.Name);
            else if (lacksEvents ??= await LacksEventsAsync(storage, cancellationToken).ConfigureAwait(false))
                LogChangedWithoutEvents(logger, aggregate.StateType.Name, declaration);
            else
                LogChanged(logger, aggregate.StateType.Name, declaration);
        }
    }

    /// <summary>Has the first fold of a category trust the snapshots of earlier versions of Daybook. Otherwise an upgrade would fold every
    /// aggregate in use from its first event, and so would each takeover between the two versions.</summary>
    public static void ContinueUnrecorded(AggregateModel aggregate, IReadOnlyList<RecordedShape> recorded, bool isShared)
    {
        if (aggregate.Form.Shapes is null || aggregate.Fold is { IsVersioned: true } or { Unverified: not null }
            || aggregate.Fold.Matches(0))
            return;
        var withFolds = FingerprintsOf(aggregate, recorded.Where(shape => shape.Details is not null)); // 0.2.0 records no details
        if (withFolds is [] || aggregate.Trusts(withFolds[0]))
            aggregate.Fold = aggregate.Fold.ContinuingUnrecorded(isShared);
    }

    /// <summary>The fingerprints with which releases have opened the book, oldest first.</summary>
    public static List<long> FingerprintsOf(AggregateModel aggregate, IEnumerable<RecordedShape> recorded) =>
    [
        .. recorded.Where(shape => shape.Kind == StoredKind.State && shape.Name == aggregate.Category)
            .Select(shape => shape.Fingerprint).OfType<long>(),
    ];

    /// <summary>The last recorded fold of the same shape; null if there is none, or the aggregate's own is known already.</summary>
    private static uint? FormerFold(AggregateModel aggregate, IReadOnlyList<RecordedShape> earlier) =>
        FingerprintsOf(aggregate, earlier) is [.., var last] all && !all.Exists(aggregate.Trusts) ? aggregate.FoldOf(last) : null;

    /// <summary>The fold is recorded by now, so the next start would say nothing. A failure therefore counts as a reason to warn.</summary>
    private static async ValueTask<bool> LacksEventsAsync(StoredBook storage, CancellationToken cancellationToken)
    {
        try
        {
            return await storage.ReadJournalsAsync(cancellationToken)
                .AnyAsync((journal, token) => journal.LacksEventsAsync(token), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException)
        {
            return true;
        }
    }

    [LoggerMessage(1269, LogLevel.Information, "The snapshots of {State} do not name their fold, and are taken to be from the current " +
        "code. If its Create or Apply methods have changed since they were written, raise the Version of its [Aggregate] attribute")]
    private static partial void LogUnrecorded(ILogger logger, string state);

    [LoggerMessage(1270, LogLevel.Information, "The fold of {State} has changed, so each aggregate is rebuilt from its events when it " +
        "is next used. If the change is harmless, mark the type with {Declaration}")]
    private static partial void LogChanged(ILogger logger, string state, string declaration);

    [LoggerMessage(1271, LogLevel.Warning, "The fold of {State} has changed, but the book has deleted events. Aggregates that have lost " +
        "some keep their snapshots, and the others are rebuilt. If the change is harmless, mark the type with {Declaration}")]
    private static partial void LogChangedWithoutEvents(ILogger logger, string state, string declaration);
}
