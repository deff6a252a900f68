using Daybook.Core.Log;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>Checks the types of a release against the shapes that the book has recorded, and records the new ones.</summary>
/// <param name="storage">The store of the book.</param>
/// <param name="model">The types of the release.</param>
internal sealed partial class ShapeCheck(StoredBook storage, ModelShapes model)
{
    private (ShapePlan Plan, ShapeRecords Found, KeyCheck Keys)? _accepted;

    /// <summary>Whether commands travel between processes.</summary>
    public bool SendsCommands { get; init; }

    /// <summary>Whether partitions may have different owners, so that it matters which one decides a command.</summary>
    public bool IsSpread { get; init; }

    /// <summary>Whether this process is writing to the book, as it is when a plugin is replaced.</summary>
    public bool IsWriting { get; init; }

    /// <summary>Checks the states that have changed against the snapshots; null to skip that.</summary>
    public SnapshotCheck? Snapshots { get; init; }

    /// <summary>Finds out whether a changed key is in use; null to assume that it is.</summary>
    public StoredStreams? Streams { get; init; }

    /// <summary>Looks for states that have lost their streams; null to skip that.</summary>
    public RenamedStates? Renames { get; init; }

    /// <summary>What the book had recorded at the last comparison, oldest first.</summary>
    public IReadOnlyList<RecordedShape> Earlier { get; private set; } = [];

    /// <summary>The same for keys.</summary>
    public IReadOnlyList<RecordedShape> EarlierKeys { get; private set; } = [];

    /// <summary>The error for the commands of a category whose keys a later release has changed; null if none has.</summary>
    public string? WhyKeysAreOutdated(string category) => _accepted?.Keys.Outdated.GetValueOrDefault(category);

    /// <summary>Compares, and writes nothing.</summary>
    /// <exception cref="DaybookException">The records cannot be read.</exception>
    public async ValueTask<(ShapePlan Plan, ShapeRecords Records)> CompareAsync(CancellationToken cancellationToken)
    {
        var records = model.Types.Count == 0 && model.Keys.Count == 0 ? new([], 0)
            : await ShapeRecords.ReadAsync(storage.Coordinator, cancellationToken).ConfigureAwait(false);
        model.Known.Learn(Earlier = records.Shapes);
        EarlierKeys = records.Keys;
        model.Known.Categories = records.Categories;
        var plan = new ShapePlan(model, records.Shapes, SendsCommands);
        if (plan.Mismatches.Count > 0 && !IsWriting)
        {
            var unused = await StoredNames.UnusedAsync(storage, plan.Mismatches.Select(found => found.Type.Name), cancellationToken)
                .ConfigureAwait(false);
            plan.Mismatches.FindAll(found => unused.Contains(found.Type.Name)).ForEach(plan.Replace);
        }
        var hotfixes = new HotfixCheck(storage, isOnlyWriter: storage.Ledgers.ListsLocally && !IsWriting);
        (await hotfixes.HarmlessAsync(plan.Mismatches, cancellationToken).ConfigureAwait(false)).ForEach(plan.Tolerate);
        if (IsFirstSinceUpgrade(records))
            plan.Additions.AddRange(Adopted(records.Shapes));
        List<RecordedShape> admitted = [.. records.Shapes, .. plan.Additions];
        model.Known.LearnReplacements(admitted);
        model.Guards.Learn(model, admitted);
        return (plan, records);
    }

    /// <summary>Compares the keys, and writes nothing.</summary>
    public async ValueTask<KeyCheck> CompareKeysAsync(ShapeRecords records, CancellationToken cancellationToken)
    {
        var keys = new KeyCheck(model, storage.Ledgers.ListsLocally && !IsWriting ? Streams : null);
        await keys.RunAsync(records.Keys, cancellationToken).ConfigureAwait(false);
        if (IsSpread)
            new FirstAggregateCheck(model, keys).Run(records.Keys);
        return keys;
    }

    /// <summary>Checks the release, and writes nothing.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a type has changed incompatibly.</exception>
    public async ValueTask RequireAsync(ILogger logger, CancellationToken cancellationToken)
    {
        if (model.IsTrial)
            return;
        var (plan, found) = await CompareAsync(cancellationToken).ConfigureAwait(false);
        var keys = await CompareKeysAsync(found, cancellationToken).ConfigureAwait(false);
        var refusals = keys.Refusals.Select(each => each.Message).Prepend(plan.Refusal).OfType<string>().ToList();
        if (Snapshots is not null)
            refusals.AddRange(await Snapshots.RefusalsAsync(plan.ChangedStates, found, cancellationToken).ConfigureAwait(false));
        if (refusals.Count > 0)
            throw new DaybookException(ErrorCode.InvalidArgument, string.Join(' ', refusals));
        plan.Additions.AddRange(keys.Additions);
        if (IsFirstSinceUpgrade(found))
            plan.Additions.Add(FoldChanges.Mark);
        if (Renames is not null)
            await Renames.RequireNoneAsync(logger, cancellationToken).ConfigureAwait(false);
        _accepted = (plan, found, keys);
    }

    /// <summary>Records what <see cref="RequireAsync"/> has accepted, and checks again if the records have changed since. Call it before
    /// the release stores a value.</summary>
    /// <inheritdoc cref="RequireAsync" path="/exception"/>
    public async ValueTask RecordAsync(ILogger logger, CancellationToken cancellationToken)
    {
        while (_accepted is var (plan, found, keys))
        {
            if (await found.TryAddAsync(storage.Coordinator, plan.Additions, cancellationToken).ConfigureAwait(false))
            {
                plan.Rollbacks.ForEach(rollback => LogRollback(logger, rollback.Message));
                keys.Warnings.ForEach(warning => LogNames(logger, warning));
                plan.Timers.ForEach(command => LogTimers(logger, command.Message));
                return;
            }
            await RequireAsync(logger, cancellationToken).ConfigureAwait(false);
        }
    }

    private bool IsFirstSinceUpgrade(ShapeRecords found) =>
        model.Types.Any(type => type.Kind == StoredKind.State) && !found.Keys.Contains(FoldChanges.Mark);

    /// <summary>Up to 0.6.0, a release could return to an earlier shape by removing the member that it had added last. The application
    /// already reads its events that way, so upgrading Daybook must not turn that into a rollback.</summary>
    private IEnumerable<RecordedShape> Adopted(IReadOnlyList<RecordedShape> recorded) =>
        from type in model.Types
        where type.Kind is StoredKind.Event or StoredKind.Result
        let history = recorded.Where(shape => shape.Kind == type.Kind && shape.Name == type.Name).ToList()
        where history.Exists(type.ToRecord().IsSame) && ValueGuard.Of(type, history, model.Known) is not null
        select type.ToRecord(Supersession.Accepted);

    [LoggerMessage(1210, LogLevel.Warning, "This release cannot read some values that another release may have stored: {Finding}")]
    private static partial void LogRollback(ILogger logger, string finding);

    [LoggerMessage(1212, LogLevel.Warning, "This release may not find data that another release has stored: {Finding}")]
    private static partial void LogNames(ILogger logger, string finding);

    [LoggerMessage(1211, LogLevel.Warning, "Pending timers with this command will fail, if there are any: {Finding}")]
    private static partial void LogTimers(ILogger logger, string finding);
}
