using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Upgrade;
using Daybook.Ledgers;
using Daybook.Reactions;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>Starts a book: builds its engine, attaches its features and opens its stores.</summary>
internal static partial class BookFactory
{
    /// <param name="plan">What the book is started with.</param>
    /// <param name="made">Receives the book before it is started. An exception prevents the start.</param>
    public static Book Start(BookPlan plan, Action<Book> made)
    {
        foreach (var warning in plan.Models.Now.Warnings.Texts)
            LogModelWarning(plan.Logger, warning);
        ListenToModel(plan);
        plan.Models.Changed += () => ListenToModel(plan);
        foreach (var category in plan.Map.Rule.Categories.Except(plan.Models.Now.Aggregates.Select(aggregate => aggregate.Category)))
            LogModelWarning(plan.Logger, $"The placement rule names the category '{category}', which no aggregate has.");
        var engine = new BookEngine(plan, token => OpenStorageAsync(plan, token));
        var book = new Book(engine);
        EngineMemory.Attach(engine);
        book.Findings.Report("side effects", () => engine.Progress.Switch.IsOff ? SideEffectSwitch.AreOff : null);
        book.Findings.Report("node", () => engine.Node.Serving.Finding);
        if (plan.Seams.ObservedAs is { } name)
            engine.Parts.Own(new BookGauges(name, () => book.Partitions, () => book.Projections.Status, engine.Router, plan.Account));
        (plan.ReadModels.Decoder as CodecDecoder)?.States?.Partitions = book.Client.Partitions;
        made(book);
        if (plan.Seams.IsChecked && !plan.Models.Now.Shapes.IsTrial)
            engine.Consumers.Abandoned.Start();
        foreach (var feature in plan.Seams.Features)
            feature.Attach(book, plan.Features);
        book.Start(engine.NewStart(BookChecks.StartChecks(book, engine)));
        engine.Parts.Own(engine.Node.Serving).Start();
        var jobs = engine.Parts.Own(plan.Jobs.NewScope());
        new EndedBook(engine.Storage, engine.Router, engine.Services.Ownership).Start(jobs);
        engine.Leaks.Start(jobs, engine.Router);
        new DerivedHealer(engine.Storage, engine.Router, engine.Services).Start(jobs);
        engine.Upgrade.Start(jobs);
        engine.Ids.Start(jobs);
        engine.Parts.Own(engine.Deploys).Start();
        engine.Progress.Start();
        return book;
    }

    private static void ListenToModel(BookPlan plan)
    {
        var logger = plan.Logger;
        plan.Models.Now.Warnings.Later = finding => LogModelWarning(logger, finding);
    }

    private static async ValueTask<StoredBook> OpenStorageAsync(BookPlan plan, CancellationToken cancellationToken)
    {
        var storage = await StoredBook.AttachAsync(
            async token => plan.Jobs.IncludeJobsOf(await plan.Ledgers(token).ConfigureAwait(false)),
            async token => plan.Jobs.IncludeJobsOf(await plan.Coordinator(token).ConfigureAwait(false)),
            cancellationToken, ledgers => Check(plan.Limits, ledgers)).ConfigureAwait(false);
        try
        {
            var random = plan.Scheduler.NewRandom();
            storage = await storage.InspectAsync(TiersOf(plan), plan.Map, plan.KeyNaming, random, cancellationToken).ConfigureAwait(false);
            if (plan.Seams.Network?.ListensAt is { } address)
                storage.Advertise(address);
            if (plan.IsSpread)
                await MixedCluster.RefuseAsync(storage, cancellationToken).ConfigureAwait(false);
            var admission = new BookAdmission(storage, plan);
            await admission.CheckProcessAsync(cancellationToken).ConfigureAwait(false);
            storage = await admission.RecordProcessAsync(random, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await storage.DisposeAsync().ConfigureAwait(false);
            throw;
        }
        ReplicationRecorder.Start(storage, plan.Jobs);
        if (storage.Ledgers is IHasCache tier)
            plan.Account.AddCache("memory-tier", tier.MostMemoryBytes, () => tier.MemoryBytes);
        plan.Models.Naming = storage.Naming;
        if (storage.Naming.Chosen is null)
            LogMixedNaming(plan.Logger);
        return storage;
    }

    private static Func<ILedgerStore, ICoordinator, ILedgerStore>? TiersOf(BookPlan plan) => plan.Tiers is not { } tiers ? null
        : (ledgers, records) =>
            plan.Jobs.IncludeJobsOf(tiers(ledgers, records, plan.Seams.CachePeers, plan.Scheduler, plan.Time, plan.Logging));

    private static void Check(PartitionLimits limits, ILedgerStore ledgers)
    {
        var needed = limits.BatchBytes + (2L * limits.MaxRecordBytes);
        if (needed > ledgers.MaxEntryBytes)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"With the option {nameof(DaybookOptions)}.{nameof(DaybookOptions.MaxRecordBytes)} at {limits.MaxRecordBytes}, the " +
                $"ledger store must accept entries of {needed} bytes; it accepts at most {ledgers.MaxEntryBytes}. Lower that option, or " +
                "raise the store's limit.");
    }

    [LoggerMessage(1202, LogLevel.Warning, "Possible mistake in the model: {Finding}")]
    private static partial void LogModelWarning(ILogger logger, string finding);

    [LoggerMessage(1203, LogLevel.Warning, "The book may have two spellings of decimal and time keys; choose one with UseKeyNaming")]
    private static partial void LogMixedNaming(ILogger logger);
}
