using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook;

/// <summary>Opens the stores of a book that starts, and admits the process. A migration cannot be undone, so it also waits for the checks
/// that otherwise run beside the opening or after it.</summary>
/// <param name="plan">What the book is started with.</param>
/// <param name="requireConsumersAsync">Fails unless the read models are open, and all consumers can run.</param>
internal sealed partial class StoreOpening(BookPlan plan, Func<CancellationToken, Task> requireConsumersAsync)
{
    private readonly Signal _offered = new(plan.Scheduler);

    /// <summary>The book whose migration waits for the checks of the consumers.</summary>
    private volatile StoredBook? _unmigrated;

    /// <summary>The book for the checks of the consumers; null if the first attempt to open it has failed. A migration waits for those
    /// checks, so they get its book before the attempt has ended.</summary>
    public async ValueTask<StoredBook?> FindAsync(Opening<StoredBook> opening, CancellationToken cancellationToken)
    {
        if (opening.Value is { } opened)
            return opened;
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var offered = _offered.WaitForAsync(() => _unmigrated is not null, waiting.Token).AsTask();
        await Task.WhenAny(offered, opening.TriedAsync(cancellationToken).AsTask()).Unwrap().ConfigureAwait(false);
        waiting.Cancel();
        return opening.Value ?? _unmigrated;
    }

    /// <summary>One attempt. If it fails, nothing stays open.</summary>
    public async ValueTask<StoredBook> OpenAsync(CancellationToken cancellationToken)
    {
        await CheckReadOnlyAsync(cancellationToken).ConfigureAwait(false);
        var storage = await StoredBook.AttachAsync(
            async token => plan.Jobs.IncludeJobsOf(await plan.Ledgers(token).ConfigureAwait(false)),
            async token => plan.Jobs.IncludeJobsOf(await plan.Coordinator(token).ConfigureAwait(false)),
            cancellationToken, CheckLimits).ConfigureAwait(false);
        try
        {
            var random = plan.Scheduler.NewRandom();
            storage = await storage.InspectAsync(Tiers(), plan.Map, plan.KeyNaming, random, cancellationToken).ConfigureAwait(false);
            storage = storage with { HasRevocableLeases = plan.Seams.Network is not null };
            if (plan.Seams.Network?.ListensAt is { } address)
                storage.Advertise(address);
            var admission = new BookAdmission(storage, plan);
            var accepted = await CheckAsync(storage, admission, cancellationToken).ConfigureAwait(false);
            storage = await admission.RecordProcessAsync(accepted, random, cancellationToken).ConfigureAwait(false);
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

    /// <summary>Opening a folder for writing already changes its files, so a folder that must migrate is checked without that.</summary>
    private async ValueTask CheckReadOnlyAsync(CancellationToken cancellationToken)
    {
        if (plan.OpenUnmigrated is not { } open || await open(cancellationToken).ConfigureAwait(false) is not { } attached)
            return;
        await using var closing = attached.ConfigureAwait(false);
        CheckLimits(attached.Ledgers);
        var found = await attached.InspectAsync(Tiers(), plan.Map, plan.KeyNaming, plan.Scheduler.NewRandom(), cancellationToken)
            .ConfigureAwait(false);
        await CheckAsync(found, new(found, plan) { Logger = NullLogger.Instance }, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<BookAdmission.Accepted> CheckAsync(
        StoredBook storage, BookAdmission admission, CancellationToken cancellationToken)
    {
        if (!storage.NeedsRaise)
            return await admission.CheckProcessAsync(cancellationToken).ConfigureAwait(false);
        await BookMigration.RequireStoppedAsync(storage, cancellationToken).ConfigureAwait(false);
        var accepted = await admission.CheckProcessAsync(cancellationToken).ConfigureAwait(false);
        _unmigrated = storage;
        _offered.Raise();
        try
        {
            await requireConsumersAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _unmigrated = null;
        }
        if (plan.Extension is { } plugins)
            await plugins.CheckAgreedAsync(storage, cancellationToken).ConfigureAwait(false);
        return accepted;
    }

    private Func<ILedgerStore, ICoordinator, ILedgerStore>? Tiers() => plan.Tiers is not { } tiers ? null
        : (ledgers, records) =>
            plan.Jobs.IncludeJobsOf(tiers(ledgers, records, plan.Seams.CachePeers, plan.Scheduler, plan.Time, plan.Logging));

    private void CheckLimits(ILedgerStore ledgers)
    {
        var limits = plan.Limits;
        var needed = limits.BatchBytes + (2L * limits.MaxRecordBytes);
        if (needed > ledgers.MaxEntryBytes)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"With the option {nameof(DaybookOptions)}.{nameof(DaybookOptions.MaxRecordBytes)} at {limits.MaxRecordBytes}, the " +
                $"ledger store must accept entries of {needed} bytes; it accepts at most {ledgers.MaxEntryBytes}. Lower that option, or " +
                "raise the store's limit.");
    }

    [LoggerMessage(1203, LogLevel.Warning, "The book may have two spellings of decimal and time keys; choose one with UseKeyNaming")]
    private static partial void LogMixedNaming(ILogger logger);
}
