using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Upgrade;
using Daybook.Reactions;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Compares a model with the stored book, and records what is new. It is part of opening the store, so until it ends a process can neither
/// own a partition nor send a request, and is not ready. Every check that can refuse a model belongs here. The order is fixed:
/// <list type="number">
/// <item>The checks. They write nothing, so after a refusal the release that wrote the book still opens it. They may run twice, the first
/// time on read-only stores.</item>
/// <item>What a book below level 0.6.0 must record before it is raised. After a crash, this runs again.</item>
/// <item>The raise to level 0.6.0.</item>
/// <item>All other records.</item>
/// </list>
/// </summary>
/// <param name="storage">The book as it was found; see <see cref="StoredBook.FoundLevel"/> and <see cref="StoredBook.IsNew"/>. Admission
/// needs no owner, and does not disturb one.</param>
/// <param name="plan">What the process was started with.</param>
internal sealed class BookAdmission(StoredBook storage, BookPlan plan)
{
    private readonly StoredStreams _streams = new(storage, plan.Scheduler);
    private readonly DateTimeOffset _began = plan.Time.GetUtcNow();
    private (BookModel Model, ShapeCheck Shapes, RuleReport? Rules) _checked;
    private RecordedShape[] _twins = [];
    private NameCheck? _names;

    /// <summary>The consumers of the plugins that are admitted; null at the start.</summary>
    public DeclaredConsumers? OfPlugins { get; init; }

    /// <summary>Receives what the checks find.</summary>
    public ILogger Logger { get; init; } = plan.Logger;

    private bool SendsCommands => plan.Seams.Network is not null;

    /// <summary>Whether the model gets its plugins from the book. The <see cref="BookAgreement"/> then completes a migration.</summary>
    private bool AwaitsPlugins => plan.Extension is not null && SendsCommands;

    /// <summary>Checks the model that the process starts with, and writes nothing.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is refused.</exception>
    public async ValueTask CheckProcessAsync(CancellationToken cancellationToken)
    {
        var model = plan.Models.Now;
        if (plan.Seams.IsChecked)
            await DeclaredCategories.RequireKnownAsync(model, plan.ReadModels.Classes, _streams, cancellationToken).ConfigureAwait(false);
        await CheckModelAsync(model, replaced: null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Records what <see cref="CheckProcessAsync"/> has accepted.</summary>
    /// <returns>The book with its id and its new level.</returns>
    public async ValueTask<StoredBook> RecordProcessAsync(Random random, CancellationToken cancellationToken)
    {
        if (storage.FoundLevel < BookLevels.V06)
            await RecordBeforeRaiseAsync(cancellationToken).ConfigureAwait(false);
        var book = await storage.EstablishAsync(plan.KeyNaming, random, cancellationToken).ConfigureAwait(false);
        if (book.Level < BookLevels.V06)
        {
            if (AwaitsPlugins)
                await BookMigration.NotePendingAsync(book.Coordinator, book.Level, cancellationToken).ConfigureAwait(false);
            book = await book.MigrateAsync(plan.Scheduler, plan.Time, cancellationToken).ConfigureAwait(false);
            Logger.Migrated(storage.Level, book.Level);
        }
        if (storage.FoundLevel < BookLevels.V06 && !AwaitsPlugins)
            await BookMigration.CompleteAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        await RecordModelAsync(book, cancellationToken).ConfigureAwait(false);
        if (SendsCommands && !_checked.Model.Shapes.IsTrial)
            await new NewReactions(book, plan.Time).RecordAsync(plan.ReadModels.Reactions, cancellationToken).ConfigureAwait(false);
        if (plan.ClaimsIds)
            await book.BeginClaimPeriodIfNewAsync(cancellationToken).ConfigureAwait(false);
        plan.Models.Members = new MemberGuard(new FollowedShapes(book.Coordinator, plan.Scheduler).ReadAsync)
        {
            Address = plan.Seams.Network?.ListensAt,
        };
        return book;
    }

    /// <summary>Admits the model that a change of plugins results in.</summary>
    /// <param name="model">The next model.</param>
    /// <param name="records">False to find out only whether it would be admitted.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <inheritdoc cref="CheckProcessAsync" path="/exception"/>
    public async ValueTask AdmitPluginsAsync(BookModel model, bool records, CancellationToken cancellationToken)
    {
        await CheckModelAsync(model, plan.Models.Now, cancellationToken).ConfigureAwait(false);
        if (!records)
            return;
        if (storage.FoundLevel < BookLevels.V06)
            _twins = await TimerTwins.RecordAsync(storage.Coordinator, model, cancellationToken).ConfigureAwait(false);
        await RecordModelAsync(storage, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The checks of the first model and of each change of plugins.</summary>
    private async ValueTask CheckModelAsync(BookModel model, BookModel? replaced, CancellationToken cancellationToken)
    {
        if (plan.Seams.IsChecked)
            await ExposedKeyCheck.RunAsync(model, _streams, Logger, cancellationToken).ConfigureAwait(false);
        var shapes = new ShapeCheck(storage, model.Shapes)
        {
            IsWriting = replaced is not null,
            SendsCommands = SendsCommands,
            IsSpread = plan.IsSpread && plan.Map.Count > 1,
            Snapshots = new(storage, model),
            Streams = _streams,
            Renames = new(model, _streams, category => IsGivenUp(category, replaced)),
        };
        await shapes.RequireAsync(Logger, cancellationToken).ConfigureAwait(false);
        if (plan.Seams.IsChecked && !model.Shapes.IsTrial)
            await CheckNamesAsync(model, shapes, cancellationToken).ConfigureAwait(false);
        _checked = (model, shapes, await CheckRulesAsync(model, shapes, cancellationToken).ConfigureAwait(false));
    }

    /// <returns>Null for a trial, which records nothing.</returns>
    private async ValueTask<RuleReport?> CheckRulesAsync(BookModel model, ShapeCheck shapes, CancellationToken cancellationToken)
    {
        var consumers = plan.ReadModels.Classes;
        var rules = new RuleReport(storage, model, consumers.Select(consumer => consumer.Class))
        {
            HasSeveralPartitions = plan.Map.Count > 1,
            TakesPlugins = plan.Models.MayChange,
        };
        await rules.CheckAsync(hasShapes: shapes.Earlier.Count + shapes.EarlierKeys.Count > 0, cancellationToken).ConfigureAwait(false);
        plan.KeptOrders.Learn(rules.Kept, [.. consumers.Select(consumer => consumer.Name)]);
        return model.Shapes.IsTrial ? null : rules;
    }

    private ValueTask CheckNamesAsync(BookModel model, ShapeCheck shapes, CancellationToken cancellationToken)
    {
        var consumers = OfPlugins ?? new(plan.ReadModels.Classes, plan.ReadModels.Reactions) { IsGivenUp = _ => !plan.Models.MayChange };
        _names = new NameCheck(storage, model, _streams)
        {
            EarlierKeys = shapes.EarlierKeys,
            EarlierShapes = shapes.Earlier,
            Consumers = consumers,
            MayBePartial = plan.Models.MayChange,
        };
        return _names.RequireAsync(cancellationToken);
    }

    /// <summary>What only a book below level 0.6.0 gets.</summary>
    private async ValueTask RecordBeforeRaiseAsync(CancellationToken cancellationToken)
    {
        var expires = plan.Features.Services.OfType<IExpiresEvents>().Any();
        await DeletedEventsWarning.RunAsync(storage, expires, Logger, cancellationToken).ConfigureAwait(false);
        _twins = await TimerTwins.RecordAsync(storage.Coordinator, _checked.Model, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The records of the first model and of each change of plugins.</summary>
    private async ValueTask RecordModelAsync(StoredBook book, CancellationToken cancellationToken)
    {
        var (model, shapes, rules) = _checked;
        if (rules is not null)
            await rules.RecordAsync(book, Logger, cancellationToken).ConfigureAwait(false);
        if (_names is not null)
            await _names.RecordAsync(Logger, cancellationToken).ConfigureAwait(false);
        await shapes.RecordAsync(Logger, cancellationToken).ConfigureAwait(false);
        TimerTwins.LinkRecorded(model, shapes.EarlierKeys.Concat(_twins), Logger);
        FoldChanges.Report(model, shapes.Earlier, Logger);
        foreach (var aggregate in model.Aggregates)
            aggregate.WhyKeysAreOutdated = shapes.WhyKeysAreOutdated(aggregate.Category);
        if (SendsCommands || !storage.Ledgers.ListsLocally)
            model.Shapes.Guards.Follow(model.Shapes, new FollowedShapes(book.Coordinator, plan.Scheduler).ReadAsync, plan.Time, _began);
    }

    /// <summary>A category that a model lacks may belong to a plugin that is not loaded yet.</summary>
    private bool IsGivenUp(string category, BookModel? replaced) =>
        replaced is null ? !plan.Models.MayChange : replaced.Aggregates.Any(aggregate => aggregate.Category == category);
}
