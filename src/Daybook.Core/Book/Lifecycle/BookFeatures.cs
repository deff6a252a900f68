using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Upgrade;
using Daybook.Reactions;

namespace Daybook;

/// <summary>The four points at which features attach to a book that starts.</summary>
internal static class BookFeatures
{
    private static readonly TimeSpan s_longestChecks = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The engine is built, and nothing runs yet.</summary>
    public static void Attach(Book book, BookEngine engine)
    {
        var (models, sendsTimers) = (engine.Plan.Models, engine.Plan.ReadModels.SendsTimers);
        engine.Local.Truncation.Carry = new TimerCarrier(models, engine.Storage, sendsTimers)
        {
            NotUpgraded = new CutBeforeImport(models, sendsTimers).CarryAsync,
        }.CarryAsync;
        if (sendsTimers)
            engine.Projections.Timers = new TimerRecovery(
                models, () => book.ReadModels.Opened().Sink, (table, token) => engine.Upgrade.TimersStartingAsync(book, table, token));
        else
            engine.Projections.Unsent = new UnsentTimers(engine.Storage, engine.Services, engine.Plan.Logger);
        if (engine.Plan.Retention is { } rules)
            book.Expiry = engine.Parts.Own(new ExpiryWorker(
                engine.Storage, engine.Router, engine.Services, rules, engine.Client.Partitions, engine.Projections.SettleAsync));
        AttachRemovals(book, engine);
        if (engine.Plan.ReadModels.HasEventsTable)
            AttachEventsTable(book, engine);
        book.Findings.Report("side effects", () => engine.Progress.Switch.IsOff ? SideEffectSwitch.AreOff : null);
        book.AllPersonalData = new BookPersonalData(book.Checked, book.Client.Streams, book, engine.Router);
        if (ForgottenSubjects.Start(book.Jobs, book.Checked, engine.Router) is { } following)
            engine.Parts.Own(following);
        var tenants = new OffboardingBook(
            book.Checked, engine.Storage, engine.Level, engine.Router, new TenantConsumers(book.Running, book));
        engine.Local.Tenants = engine.Tenants = new TenantDesk(tenants);
        engine.Parts.Own(new BackgroundWork(new SuspensionWatch(tenants).RunAsync, book.Scheduler)).Start();
    }

    /// <summary>The book is about to start. Its checks run once it owns partitions.</summary>
    /// <returns>What a process that owns all partitions waits for before it is ready.</returns>
    public static Func<Task> StartChecks(Book book, BookEngine engine)
    {
        var plan = engine.Plan;
        if (!plan.Seams.IsChecked)
            return () => Task.CompletedTask;
        var checks = engine.Parts.Own(OpeningChecks.For(book.Checked, plan.AllowsMissingKeys, plan.Logger, book.Closing));
        checks.Start(
            plan.Jobs, token => plan.Seams.Network is null ? engine.Router.Owned.WaitAsync(token) : FirstOwnedAsync(book, token));
        return () => checks.WaitAsync(TimeSpan.FromTicks(Math.Min(s_longestChecks.Ticks, plan.Options.OwnershipTimeout.Ticks / 4)));
    }

    /// <summary>The book has begun to open its stores.</summary>
    public static void Started(Book book)
    {
        book.Expiry?.Start();
        book.Removals.Start();
    }

    /// <summary>The stores are open, and no partition is owned yet. An exception closes them again.</summary>
    public static async ValueTask AdmitAsync(StoredBook storage, BookPlan plan, CancellationToken cancellationToken)
    {
        var model = plan.Models.Now;
        var check = new ShapeCheck(storage, model.Shapes)
        {
            SendsCommands = plan.Seams.Network is not null, Snapshots = new(storage, model),
        };
        await check.AdmitAsync(plan.Logger, records: true, cancellationToken).ConfigureAwait(false);
        await FoldChanges.AdmitAsync(storage, model, check.Earlier, plan.Logger, cancellationToken).ConfigureAwait(false);
    }

    private static void AttachRemovals(Book book, BookEngine engine)
    {
        var host = new RemovalHost(engine.Storage, engine.Services, engine.Local, engine.Client.Partitions, book,
            engine.Plan.ReadModels.SendsTimers ? () => book.ReadModels.Opened().Sink : null);
        engine.Local.Removals = book.Removals = engine.Parts.Own(new RemovalWorker(host, engine.Level, RemovalKinds.For));
        engine.TookOver += book.Removals.Owned;
        book.Findings.Report("removals", () => book.Removals.Trouble);
    }

    private static void AttachEventsTable(Book book, BookEngine engine)
    {
        var follower = engine.Parts.Own(new EventsTableFollower(engine.Router, engine.Services, engine.Projections.OpenedAsync));
        book.Removals.AfterRewrite = follower.PurgeAsync;
        follower.Start();
    }

    /// <summary>A silo has joined its cluster by then, so it can reach the other partitions.</summary>
    private static async Task FirstOwnedAsync(Book book, CancellationToken cancellationToken)
    {
        while (!book.Partitions.Any(partition => partition.IsOwned))
            await book.Scheduler.DelayAsync(s_pollInterval, book.Time, cancellationToken).ConfigureAwait(false);
    }
}
