using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>
/// Keeps the summaries of one ownership up to date in the background: it stores those of new entries, fills gaps, and deletes what is
/// useless. Nothing waits for it.
/// </summary>
internal sealed partial class SummaryWorker
{
    /// <summary>Summaries are stored once this fraction of the journal's records lacks them; other processes scan that much.</summary>
    private const int TailShare = 256;

    private static readonly TimeSpan s_busyInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    private readonly PartitionOwner _owner;
    private readonly PartitionServices _services;
    private readonly SummaryLimits _limits;
    private readonly RecentSummaries _recent;
    private readonly SummaryStore _store;
    private readonly SummaryBackfill _backfill;
    private readonly Job _storing;
    private readonly Job _filling;
    private readonly ConditionLog _fails;
    private readonly long _began;
    private long _storedAt;
    private JournalOffset _headAtTick;
    private volatile bool _isLeaving;

    /// <param name="owner">Its journal must be set; its feed is used only later.</param>
    /// <param name="services">What the partitions share.</param>
    public SummaryWorker(PartitionOwner owner, PartitionServices services)
    {
        (_owner, _services, _limits, _fails) = (owner, services, services.Limits.Summaries, new ConditionLog(services.Time));
        _storedAt = _began = services.Time.GetTimestamp();
        _recent = new RecentSummaries(owner.Journal.RecoveredNext, _limits);
        Source = new JournalSummaries(owner.Journal.Reader) { Recent = _recent };
        _store = new SummaryStore(owner.Journal, Source, _limits, services.Scheduler);
        var jobs = new IndexJobs(services.Jobs, owner.Id, FailedAsync, owner.Ended);
        (_storing, _filling) = (jobs.Start("summaries", StoreAsync), jobs.Start("summary-backfill", FillAsync));
        _backfill = new SummaryBackfill(owner.Journal, _store, _limits, _filling.Pace);
    }

    /// <summary>What the owner's feed reads.</summary>
    public JournalSummaries Source { get; }

    public bool IsRunning => _storing.IsBusy || _filling.IsBusy;

    private long Records => _owner.Feed.Head.Value - _owner.Journal.Manifest.Start.Value;

    private bool IsWorthwhile => Records >= _limits.LeastRecords || Source.Stored.Count > 0;

    private bool IsDue => _recent.IsFull || (IsWorthwhile && _recent.Extent is var (from, bytes) && bytes > 0 && IsLongTail(from));

    /// <summary>Call it for each sealed entry, in order.</summary>
    public void Offer(EntryBuilder entry) => _recent.Offer(
        new JournalEntry(entry.Ledger, entry.Entry, new EntryFrame(default, entry.First, entry.Count), entry.Bytes));

    public void EndTurn()
    {
        if (_recent.IsFull)
            _storing.Wake();
    }

    /// <summary>Called at intervals.</summary>
    public void Tick()
    {
        var isQuiet = _headAtTick == _owner.Feed.Head;
        _headAtTick = _owner.Feed.Head;
        if (_store.HasUseless || (IsDue && (isQuiet || _services.Time.GetElapsedTime(Volatile.Read(ref _storedAt)) >= s_busyInterval)))
            _storing.Wake();
        if (_services.Time.GetElapsedTime(_began) >= _limits.FillAfter && FindGap() is not null)
            _filling.Wake();
    }

    /// <summary>Stores what is due, unless that takes too long: the owner is about to leave.</summary>
    public async Task LeaveAsync()
    {
        if (!IsDue)
            return;
        _isLeaving = true;
        _storing.Wake();
        await Task.WhenAny(_storing.IdleAsync().AsTask(), _services.Scheduler.DelayAsync(s_patience, _services.Time, _owner.Ended))
            .ConfigureAwait(false);
        _isLeaving = false; // a move may be called off
    }

    /// <summary>Has a damaged ledger deleted. Its gap is filled like any other.</summary>
    public void Rebuild(LedgerId damaged, DaybookException failure)
    {
        Source.Lost.TryAdd(damaged, failure);
        _storing.Wake();
    }

    /// <summary>Completes when no background work is left, or what was cancelled has ended.</summary>
    public async Task IdleAsync()
    {
        await _storing.IdleAsync().ConfigureAwait(false);
        await _filling.IdleAsync().ConfigureAwait(false);
    }

    private bool IsLongTail(JournalOffset from) => _owner.Feed.Head.Value - from.Value >= Math.Max(1, Records / TailShare);

    /// <summary>A short tail of the previous owner waits until summaries follow it, so that a restart alone writes nothing.</summary>
    private (JournalOffset From, JournalOffset End)? FindGap()
    {
        var (recent, head) = (_recent.Extent.From, _owner.Feed.Head);
        var layout = _store.Layout; // read last: summaries leave the memory only once they are stored
        if (!IsWorthwhile || layout.GapBefore(recent < head ? recent : head) is not { } gap)
            return null;
        return layout.Ledgers is [.., var last] && last.End == gap.From && !IsLongTail(gap.From) ? layout.GapBefore(gap.From) : gap;
    }

    private async ValueTask<bool> StoreAsync(CancellationToken token)
    {
        foreach (var lost in Source.Stored.Select(each => Source.Lost.GetValueOrDefault(each.Ledger)).OfType<DaybookException>())
            await FailedAsync(lost).ConfigureAwait(false);
        await _store.PruneAsync(token).ConfigureAwait(false);
        if (IsDue && _recent.UpTo(_owner.Feed.Head) is [.., var last] ranges
            && await _store.AddAsync(ranges, _isLeaving, token).ConfigureAwait(false))
        {
            _recent.Release(last.End);
            Volatile.Write(ref _storedAt, _services.Time.GetTimestamp());
        }
        return false;
    }

    private async ValueTask<bool> FillAsync(CancellationToken token)
    {
        using var turn = await _filling.Progress.IdleUntilAsync(_services.Backfilling.EnterAsync(token)).ConfigureAwait(false);
        return FindGap() is var (from, end) && await _backfill.StepAsync(from, end, token).ConfigureAwait(false);
    }

    private ValueTask FailedAsync(Exception failure)
    {
        if (failure is DaybookException { Code: ErrorCode.VersionMismatch } overtaken)
            _owner.Stop(overtaken); // there is a later owner (invariant J2)
        else if (_fails.Observe(out _))
            LogFailed(_services.Logging.CreateLogger(LogCategories.Partitions), _owner.Id, failure);
        return default;
    }

    [LoggerMessage(1380, LogLevel.Warning, "Summaries of partition {Partition} could not be written or read")]
    private static partial void LogFailed(ILogger logger, PartitionId partition, Exception failure);
}
