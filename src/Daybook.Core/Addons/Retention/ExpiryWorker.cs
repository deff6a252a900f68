using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>Deletes expired events in the background, in the partitions that are owned here.</summary>
/// <param name="storage">Has the records of the schedules.</param>
/// <param name="router">Finds the owners.</param>
/// <param name="services">What the partitions share.</param>
/// <param name="rules">What expires.</param>
/// <param name="partitions">Reads the streams that share tagged events with those that expire.</param>
/// <param name="settle">Waits until all projections have durably applied a partition's records before an offset.</param>
internal sealed partial class ExpiryWorker(
    Opening<StoredBook> storage, PartitionRouter router, PartitionServices services, RetentionRules rules, IPartitionClient partitions,
    Func<PartitionId, JournalOffset, CancellationToken, ValueTask> settle)
    : IAsyncDisposable
{
    private const int LooksPerRecord = 16;

    private readonly ILogger _logger = services.Logging.CreateLogger(LogCategories.Retention);
    private readonly BackgroundPace _pace = new(services.Scheduler, services.Time);
    private readonly Dictionary<PartitionId, (Epoch Owner, ExpirySchedule Schedule)> _schedules = [];
    private readonly Dictionary<LedgerId, DateTimeOffset> _opened = []; // when ledgers that are being written were first seen
    private readonly AsyncLock _working = new(services.Scheduler);
    private readonly CancellationTokenSource _closing = new();
    private readonly ConditionLog<PartitionId> _kept = new(services.Time);
    private Task _running = Task.CompletedTask;

    public void Start() => _running = RunAsync();

    /// <summary>Deletes all that has expired.</summary>
    /// <param name="rests">Whether to leave most of the time to others.</param>
    /// <param name="cancellationToken">Stops between two steps; what was begun is done again.</param>
    public async ValueTask WorkAsync(bool rests, CancellationToken cancellationToken)
    {
        using var turn = await _working.EnterAsync(cancellationToken).ConfigureAwait(false);
        Func<CancellationToken, ValueTask> pace = rests ? _pace.RestAsync : static _ => default;
        _pace.Begin();
        foreach (var partition in router.Map.All.Where(router.Owns))
        {
            await TryWorkAsync(partition, pace, cancellationToken).ConfigureAwait(false);
            await pace(cancellationToken).ConfigureAwait(false); // also after a failure, which may have taken long
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_closing.IsCancellationRequested)
            return;
        await services.Scheduler.CancelAsync(_closing).ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _closing.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_closing.IsCancellationRequested)
        {
            await services.Scheduler.DelayAsync(rules.Every, services.Time,
                _closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            try
            {
                await WorkAsync(rests: true, _closing.Token).ConfigureAwait(false);
            }
            catch (Exception) when (_closing.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <summary>Events that could not be deleted stay, and are tried again.</summary>
    private async ValueTask TryWorkAsync(PartitionId partition, Func<CancellationToken, ValueTask> pace,
        CancellationToken cancellationToken)
    {
        try
        {
            await WorkAsync(router.OwnerOf(partition), pace, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested) // a store may throw anything
        {
            if (_kept.Observe(partition, out _))
                LogKept(partition, e.Message);
        }
    }

    private async ValueTask WorkAsync(PartitionOwner owner, Func<CancellationToken, ValueTask> pace, CancellationToken cancellationToken)
    {
        var ledgers = (await owner.Journal.Reader.WholeAsync(cancellationToken).ConfigureAwait(false)).Ledgers;
        CloseIfOld(owner, ledgers[^1].Id);
        var (schedule, now) = (await ScheduleAsync(owner, ledgers, cancellationToken).ConfigureAwait(false), services.Time.GetUtcNow());
        for (var i = 0; i < ledgers.Count - 1; i++) // the last one is being written
        {
            if (schedule.Of(ledgers[i].Id).Due > now)
                continue;
            var before = i > 0 ? schedule.Of(ledgers[i - 1].Id).Times : default;
            await ExpireAsync(owner, schedule, (ledgers[i], ledgers[i + 1].First, before), pace, cancellationToken).ConfigureAwait(false);
            if (schedule.Unsaved >= LooksPerRecord)
                await schedule.SaveAsync(ledgers, cancellationToken).ConfigureAwait(false);
            await pace(cancellationToken).ConfigureAwait(false); // there may be thousands of small ledgers
        }
        if (schedule.Unsaved > 0)
            await schedule.SaveAsync(ledgers, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<ExpirySchedule> ScheduleAsync(
        PartitionOwner owner, IReadOnlyList<JournalLedger> ledgers, CancellationToken cancellationToken)
    {
        var policies = rules.IdIn(services.Models.Now);
        if (_schedules.TryGetValue(owner.Id, out var known) && known.Owner == owner.Journal.Epoch && known.Schedule.Policies == policies)
            return known.Schedule;
        var schedule = new ExpirySchedule(storage.Value!.Coordinator, owner.Id, policies);
        await schedule.LoadAsync(ledgers, services.Time.GetUtcNow(), cancellationToken).ConfigureAwait(false);
        _schedules[owner.Id] = (owner.Journal.Epoch, schedule);
        return schedule;
    }

    private async ValueTask ExpireAsync(
        PartitionOwner owner, ExpirySchedule schedule, (JournalLedger Link, JournalOffset End, LedgerTimes Before) ledger,
        Func<CancellationToken, ValueTask> pace, CancellationToken cancellationToken)
    {
        var (id, now) = (ledger.Link.Id, services.Time.GetUtcNow());
        schedule.Note(id, schedule.Of(id) with { Due = now + rules.Pause, HasFailed = true }, now); // unless it succeeds
        var expiry = new LedgerExpiry(owner, services, rules, new SharedEvents(rules, partitions), settle, pace);
        try
        {
            var due = await expiry.RunAsync(ledger.Link, ledger.End, ledger.Before, cancellationToken).ConfigureAwait(false);
            schedule.Note(id, new LedgerLook(due, expiry.Times, HasFailed: expiry.Kept is not null), services.Time.GetUtcNow());
        }
        catch (DaybookException e) when (e.Code is ErrorCode.VersionMismatch)
        {
            owner.Stop(e); // there is a later owner (invariant J2)
            throw;
        }
        if (expiry.Streams > 0)
            LogDeleted(expiry.Streams, id, owner.Id);
        if (expiry.Streams > 0 && expiry.Kept is null)
            _kept.End(owner.Id, out _); // the line above is the end
        if (expiry.Kept is { } why && _kept.Observe(owner.Id, out _))
            LogKept(owner.Id, why.Message);
    }

    /// <summary>Where little is written, a ledger would not fill up for years.</summary>
    private void CloseIfOld(PartitionOwner owner, LedgerId written)
    {
        var now = services.Time.GetUtcNow();
        if (!_opened.TryGetValue(written, out var since))
            _opened[written] = now;
        else if (now - since >= rules.LedgerAge && now - since >= rules.Pause)
            owner.Post(new LedgerAged());
    }

    [LoggerMessage(1301, LogLevel.Information,
        "Expired events of {Streams} streams were deleted from ledger {Ledger} of partition {Partition}.")]
    private partial void LogDeleted(int streams, LedgerId ledger, PartitionId partition);

    [LoggerMessage(1302, LogLevel.Warning, "Expired events of partition {Partition} cannot be deleted yet: {Reason}")]
    private partial void LogKept(PartitionId partition, string reason);
}
