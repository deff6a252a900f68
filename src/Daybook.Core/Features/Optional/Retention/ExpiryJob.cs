using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>Deletes the expired events of a partition. A ledger that fails is retried ever more rarely, and the job is blocked until it
/// succeeds. The other ledgers continue meanwhile.</summary>
internal sealed partial class ExpiryJob(BookEngine engine, PartitionOwner owner, RetentionRules rules, JobTurns turns) : IPartitionJob
{
    private const int LooksPerRecord = 16;

    private readonly ILogger _logger = engine.Plan.Logging.CreateLogger(LogCategories.Retention);
    private readonly AsyncLock _working = new(engine.Plan.Scheduler);
    private readonly Dictionary<LedgerId, (int Attempts, string Reason)> _failed = [];
    private (LedgerId Ledger, DateTimeOffset Since)? _written;
    private ExpirySchedule? _schedule;
    private Job? _job;

    public JobOptions Options => new("retention")
    {
        First = NextRun.After(rules.Every), Backoff = new(rules.Every, rules.Every), LogFailure = e => LogKept(owner.Id, e.Message),
    };

    private DateTimeOffset Now => engine.Plan.Time.GetUtcNow();

    public async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        _job = job;
        job.Progress.Begin("deleting expired events");
        return await WorkAsync(work => turns.RunAsync(job, work, cancellationToken), cancellationToken).ConfigureAwait(false) is { } reason
            ? NextRun.Blocked(reason, rules.Every)
            : NextRun.After(rules.Every);
    }

    /// <param name="run">Runs the heavy part, if there is one.</param>
    /// <param name="cancellationToken">Stops between two steps.</param>
    /// <returns>Why expired events remain; null if none do.</returns>
    public async ValueTask<string?> WorkAsync(Func<PacedWork, ValueTask> run, CancellationToken cancellationToken)
    {
        using var turn = await _working.EnterAsync(cancellationToken).ConfigureAwait(false);
        var ledgers = (await owner.Journal.Reader.WholeAsync(cancellationToken).ConfigureAwait(false)).Ledgers;
        CloseIfOld(ledgers[^1].Id);
        var (schedule, now) = (await ScheduleAsync(ledgers, cancellationToken).ConfigureAwait(false), Now);
        var due = Enumerable.Range(0, ledgers.Count - 1).Where(i => schedule.Of(ledgers[i].Id).Due <= now).ToList(); // the last is open
        if (due.Count > 0)
            await run(rest => ExpireAllAsync(ledgers, due, rest, cancellationToken)).ConfigureAwait(false);
        if (schedule.Unsaved > 0)
            await schedule.SaveAsync(ledgers, cancellationToken).ConfigureAwait(false);
        return ledgers.Select(link => _failed.GetValueOrDefault(link.Id).Reason).FirstOrDefault(reason => reason is not null);
    }

    private async ValueTask<ExpirySchedule> ScheduleAsync(IReadOnlyList<JournalLedger> ledgers, CancellationToken cancellationToken)
    {
        var policies = rules.IdIn(engine.Plan.Models.Now);
        if (_schedule?.Policies == policies)
            return _schedule;
        var schedule = new ExpirySchedule(engine.Storage.Value!.Coordinator, owner.Id, policies);
        await schedule.LoadAsync(ledgers, Now, cancellationToken).ConfigureAwait(false);
        _failed.Clear();
        return _schedule = schedule;
    }

    /// <exception cref="DaybookException">Some stream keeps its events. That is thrown after all ledgers.</exception>
    private async ValueTask ExpireAllAsync(
        IReadOnlyList<JournalLedger> ledgers, List<int> due, Func<CancellationToken, ValueTask> rest, CancellationToken cancellationToken)
    {
        DaybookException? kept = null;
        foreach (var (done, index) in due.Index())
        {
            var expiry = new LedgerExpiry(
                owner, engine.Services, rules, new SharedEvents(rules, engine.Client.Partitions), engine.Consumers, rest);
            await ExpireAsync(expiry, ledgers, index, cancellationToken).ConfigureAwait(false);
            kept ??= expiry.Kept;
            if (_failed.Count == 0 && _job is { IsRunning: true })
                _job.Progress.Advance(done + 1, due.Count);
            if (_schedule!.Unsaved >= LooksPerRecord)
                await _schedule.SaveAsync(ledgers, cancellationToken).ConfigureAwait(false);
            await rest(cancellationToken).ConfigureAwait(false); // there may be thousands of small ledgers
        }
        if (kept is not null)
            throw kept;
    }

    private async ValueTask ExpireAsync(
        LedgerExpiry expiry, IReadOnlyList<JournalLedger> ledgers, int index, CancellationToken cancellationToken)
    {
        var (schedule, id) = (_schedule!, ledgers[index].Id);
        try
        {
            var before = index > 0 ? schedule.Of(ledgers[index - 1].Id).Times : default;
            var due = await expiry.RunAsync(ledgers[index], ledgers[index + 1].First, before, cancellationToken).ConfigureAwait(false);
            schedule.Note(id, new LedgerLook(due, expiry.Times), Now);
        }
        catch (Exception e)
        {
            NoteFailure(id, e is OperationCanceledException ? "It waited too long for the store or for a projection." : e.Message);
            throw;
        }
        if (expiry.Kept is { } why)
            NoteFailure(id, why.Message);
        else
            _failed.Remove(id);
        if (expiry.Streams > 0)
            LogDeleted(expiry.Streams, id, owner.Id);
    }

    private void NoteFailure(LedgerId ledger, string reason)
    {
        var attempts = _failed.GetValueOrDefault(ledger).Attempts + 1;
        _failed[ledger] = (attempts, reason);
        var due = Now + new Backoff(rules.Every, rules.Pause).After(attempts);
        _schedule!.Note(ledger, _schedule.Of(ledger) with { Due = due, HasFailed = true }, Now);
    }

    /// <summary>Where little is written, a ledger would not fill up for years.</summary>
    private void CloseIfOld(LedgerId ledger)
    {
        if (_written is not { } written || written.Ledger != ledger)
            _written = (ledger, Now);
        else if (Now - written.Since is var age && age >= rules.LedgerAge && age >= rules.Pause)
            owner.Post(new LedgerAged());
    }

    [LoggerMessage(1301, LogLevel.Information,
        "Expired events of {Streams} streams were deleted from ledger {Ledger} of partition {Partition}.")]
    private partial void LogDeleted(int streams, LedgerId ledger, PartitionId partition);

    [LoggerMessage(1302, LogLevel.Warning, "Expired events of partition {Partition} cannot be deleted yet: {Reason}")]
    private partial void LogKept(PartitionId partition, string reason);
}
