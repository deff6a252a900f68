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

    /// <summary>The consumers of the plugins that are admitted; null at the start.</summary>
    public DeclaredConsumers? OfPlugins { get; init; }

    /// <summary>Receives what the checks find.</summary>
    public ILogger Logger { get; init; } = plan.Logger;

    private DeclaredConsumers OwnConsumers => new(plan.ReadModels.Classes, plan.ReadModels.Reactions);

    private bool SendsCommands => plan.Seams.Network is not null;

    private bool RunsSideEffects => plan.HasSideEffects && !plan.Models.Now.Shapes.IsTrial;

    /// <summary>Whether the model gets its plugins from the book. The <see cref="BookAgreement"/> then completes a migration.</summary>
    private bool AwaitsPlugins => plan.Extension is not null && SendsCommands;

    /// <summary>Checks the model that the process starts with, and writes nothing.</summary>
    /// <exception cref="DaybookException">It is refused; see <see cref="Refusals.ThrowIfAny"/>.</exception>
    public ValueTask<Accepted> CheckProcessAsync(CancellationToken cancellationToken) =>
        CheckModelAsync(plan.Models.Now, replaced: null, cancellationToken);

    /// <summary>Records what <see cref="CheckProcessAsync"/> has accepted.</summary>
    /// <returns>The book with its id and its new level.</returns>
    public async ValueTask<StoredBook> RecordProcessAsync(Accepted accepted, Random random, CancellationToken cancellationToken)
    {
        if (storage.IsMigrating)
        {
            var expires = plan.Features.Services.OfType<IExpiresEvents>().Any();
            await DeletedEventsWarning.RunAsync(storage, expires, Logger, cancellationToken).ConfigureAwait(false);
        }
        var twins = await RecordTwinsAsync(accepted.Model, cancellationToken).ConfigureAwait(false);
        var book = await storage.EstablishAsync(plan.KeyNaming, random, cancellationToken).ConfigureAwait(false);
        if (book.NeedsRaise)
        {
            if (AwaitsPlugins)
                await BookMigration.NotePendingAsync(book.Coordinator, book.Level, cancellationToken).ConfigureAwait(false);
            book = await book.MigrateAsync(plan.Scheduler, plan.Time, cancellationToken).ConfigureAwait(false);
            Logger.Migrated(storage.Level, book.Level);
        }
        if (storage.IsMigrating && !AwaitsPlugins)
            await BookMigration.CompleteAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        await RecordModelAsync(book, accepted, twins, cancellationToken).ConfigureAwait(false);
        await HashedClaims.AdmitAsync(book, plan.Models, _streams, cancellationToken).ConfigureAwait(false);
        if (SendsCommands && !accepted.Model.Shapes.IsTrial)
            await new NewReactions(book, plan.Time).RecordAsync(plan.ReadModels.Reactions, cancellationToken).ConfigureAwait(false);
        if (RunsSideEffects)
            await LocationRecord.WriteAsync(book, cancellationToken).ConfigureAwait(false);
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
        var accepted = await CheckModelAsync(model, plan.Models.Now, cancellationToken).ConfigureAwait(false);
        if (!records)
            return;
        var twins = await RecordTwinsAsync(model, cancellationToken).ConfigureAwait(false);
        await RecordModelAsync(storage, accepted, twins, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The checks of the first model and of each change of plugins. One error lists all that they find, except that names are
    /// checked only once the shapes fit, because that check reads stored data with them.</summary>
    private async ValueTask<Accepted> CheckModelAsync(BookModel model, BookModel? replaced, CancellationToken token)
    {
        var refusals = new Refusals();
        var consumers = plan.ReadModels.Classes;
        var isChecked = plan.Seams.IsChecked;
        if (RunsSideEffects && replaced is null)
            await refusals.CollectAsync(LocationRecord.RequireSameAsync(storage, token)).ConfigureAwait(false);
        if (isChecked && replaced is null)
            await refusals.CollectAsync(DeclaredCategories.RequireKnownAsync(model, consumers, _streams, token)).ConfigureAwait(false);
        if (isChecked)
            await refusals.CollectAsync(ExposedKeyCheck.RunAsync(model, _streams, Logger, token)).ConfigureAwait(false);
        var shapes = NewShapeCheck(model, replaced);
        var shapesFit = await refusals.CollectAsync(shapes.RequireAsync(Logger, token)).ConfigureAwait(false);
        var names = shapesFit && isChecked && !model.Shapes.IsTrial ? NewNameCheck(model, shapes) : null;
        if (names is not null)
            await refusals.CollectAsync(names.RequireAsync(token)).ConfigureAwait(false);
        var rules = NewRuleReport(model);
        var hasShapes = shapes.Earlier.Count + shapes.EarlierKeys.Count > 0;
        await refusals.CollectAsync(rules.CheckAsync(hasShapes, token)).ConfigureAwait(false);
        if (isChecked && storage.NeedsRaise && !plan.AllowsMissingKeys)
            refusals.Add(await new ForeignKeyStore(storage, _streams).FindAsync(model, token).ConfigureAwait(false));
        refusals.ThrowIfAny();
        plan.KeptOrders.Learn(rules.Kept, [.. consumers.Select(consumer => consumer.Name)]);
        return new(model, shapes, names, model.Shapes.IsTrial ? null : rules);
    }

    private ShapeCheck NewShapeCheck(BookModel model, BookModel? replaced) => new(storage, model.Shapes)
    {
        IsWriting = replaced is not null,
        SendsCommands = SendsCommands,
        IsSpread = plan.IsSpread && plan.Map.Count > 1,
        Snapshots = new(storage, model),
        Streams = _streams,
        Renames = new(model, _streams, category => IsGivenUp(category, replaced)),
    };

    private NameCheck NewNameCheck(BookModel model, ShapeCheck shapes) => new(storage, model, _streams)
    {
        EarlierKeys = shapes.EarlierKeys,
        EarlierShapes = shapes.Earlier,
        Consumers = (OfPlugins ?? plan.Extension?.FirstConsumers)?.With(OwnConsumers) ?? OwnConsumers,
        Now = _began,
        MayBePartial = plan.Models.MayChange,
    };

    private RuleReport NewRuleReport(BookModel model) => new(storage, model, plan.ReadModels.Classes.Select(consumer => consumer.Class))
    {
        HasSeveralPartitions = plan.Map.Count > 1,
        TakesPlugins = plan.Models.MayChange,
    };

    private async ValueTask<RecordedShape[]> RecordTwinsAsync(BookModel model, CancellationToken cancellationToken) =>
        storage.IsMigrating ? await TimerTwins.RecordAsync(storage.Coordinator, model, cancellationToken).ConfigureAwait(false) : [];

    /// <summary>The records of the first model and of each change of plugins.</summary>
    private async ValueTask RecordModelAsync(StoredBook book, Accepted accepted, RecordedShape[] twins, CancellationToken cancellationToken)
    {
        var (model, shapes, names, rules) = accepted;
        if (rules is not null)
            await rules.RecordAsync(book, Logger, cancellationToken).ConfigureAwait(false);
        if (names is not null)
            await names.RecordAsync(Logger, cancellationToken).ConfigureAwait(false);
        await shapes.RecordAsync(Logger, cancellationToken).ConfigureAwait(false);
        TimerTwins.LinkRecorded(model, shapes.EarlierKeys.Concat(twins), Logger);
        FoldChanges.Report(model, shapes.Earlier, Logger);
        foreach (var aggregate in model.Aggregates)
        {
            aggregate.WhyKeysAreOutdated = shapes.WhyKeysAreOutdated(aggregate.Category)
                ?? model.Shapes.Holds.Categories.GetValueOrDefault(aggregate.Category);
        }
        if (SendsCommands || !storage.Ledgers.ListsLocally)
            model.Shapes.Guards.Follow(model.Shapes, new FollowedShapes(book.Coordinator, plan.Scheduler).ReadAsync, plan.Time, _began);
    }

    /// <summary>A category that a model lacks may belong to a plugin that is not loaded yet.</summary>
    private bool IsGivenUp(string category, BookModel? replaced) =>
        replaced is null ? !plan.Models.MayChange : replaced.Aggregates.Any(aggregate => aggregate.Category == category);

    /// <summary>A model with the checks that it has passed, which know what to record. A trial has no names and no rules.</summary>
    internal sealed record Accepted(BookModel Model, ShapeCheck Shapes, NameCheck? Names, RuleReport? Rules);
}
