using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Reactions;

namespace Daybook;

/// <summary>
/// Compares a model with the stored book, and records what is new. It is part of opening the store, so until it ends a process can neither
/// own a partition nor send a request, and is not ready. Every check that can refuse a model belongs here.
/// </summary>
/// <param name="storage">The book. Admission needs no owner, and does not disturb one.</param>
/// <param name="plan">What the process was started with.</param>
internal sealed class BookAdmission(StoredBook storage, BookPlan plan)
{
    private readonly StoredStreams _streams = new(storage, plan.Scheduler);

    private bool SendsCommands => plan.Seams.Network is not null;

    /// <summary>Admits the model that the process starts with.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is refused, and nothing was recorded.</exception>
    public async ValueTask AdmitProcessAsync(CancellationToken cancellationToken)
    {
        var model = plan.Models.Now;
        OrderChecks.RequireLevel(plan.ReadModels.Classes.Select(each => each.Class), plan.Map.Count, storage.Level);
        if (plan.Seams.IsChecked)
            await DeclaredCategories.RequireKnownAsync(model, plan.ReadModels.Classes, _streams, cancellationToken).ConfigureAwait(false);
        await AdmitAsync(model, replaced: null, records: true, cancellationToken).ConfigureAwait(false);
        if (SendsCommands && !model.Shapes.IsTrial)
            await new NewReactions(storage, plan.Time).RecordAsync(plan.ReadModels.Reactions, cancellationToken).ConfigureAwait(false);
        plan.Models.Members = new MemberGuard(new FollowedShapes(storage.Coordinator, plan.Scheduler).ReadAsync)
        {
            Address = plan.Seams.Network?.ListensAt,
            RecordsAllSentTypes = storage.Level >= BookLevels.V06,
        };
    }

    /// <summary>Admits the model that a change of plugins results in.</summary>
    /// <param name="model">The next model.</param>
    /// <param name="records">False to find out only whether it would be admitted.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <inheritdoc cref="AdmitProcessAsync" path="/exception"/>
    public ValueTask AdmitPluginsAsync(BookModel model, bool records, CancellationToken cancellationToken) =>
        AdmitAsync(model, plan.Models.Now, records, cancellationToken);

    private async ValueTask AdmitAsync(BookModel model, BookModel? replaced, bool records, CancellationToken cancellationToken)
    {
        if (plan.Seams.IsChecked)
            await ExposedKeyCheck.RunAsync(model, _streams, plan.Logger, cancellationToken).ConfigureAwait(false);
        var check = new ShapeCheck(storage, model.Shapes)
        {
            IsWriting = replaced is not null,
            SendsCommands = SendsCommands,
            IsSpread = plan.IsSpread && plan.Map.Count > 1,
            Snapshots = new(storage, model),
            Streams = _streams,
            Renames = new(model, _streams, category => IsGivenUp(category, replaced)),
        };
        await check.AdmitAsync(plan.Logger, records, cancellationToken).ConfigureAwait(false);
        if (!records)
            return;
        TimerTwins.LinkRecorded(model, check.EarlierKeys, plan.Logger);
        await FoldChanges.AdmitAsync(storage, model, check.Earlier, plan.Logger, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A category that a model lacks may belong to a plugin that is not loaded yet.</summary>
    private bool IsGivenUp(string category, BookModel? replaced) =>
        replaced is null ? !plan.Models.MayChange : replaced.Aggregates.Any(aggregate => aggregate.Category == category);
}
