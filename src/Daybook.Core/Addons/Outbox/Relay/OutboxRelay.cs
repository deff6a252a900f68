using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Outboxes;

/// <summary>
/// The job that empties one outbox table. A step reads a page, sends its transactions concurrently, and deletes the finished rows. It locks
/// nothing: a former owner that still runs sends the same ids in the same order.
/// </summary>
internal sealed class OutboxRelay
{
    /// <summary>A row is in memory as text and as a command.</summary>
    private const int BytesPerChar = 4;

    /// <summary>How long a step waits for its batches. Slower ones continue next to the following steps.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_blockedPause = TimeSpan.FromSeconds(1);

    private readonly Book _book;
    private readonly IOutboxTable _table;
    private readonly TimeProvider _clock;
    private readonly OutboxScan _scan;
    private readonly AsyncLock _stepping;
    private readonly Signal _runEnded;
    private readonly Job _job;
    private readonly MemoryGrant _memory;
    private readonly CancellationToken _ownership;
    private readonly Dictionary<string, BatchRun> _runs = [];
    private readonly HashSet<string> _postponed = []; // until the next full pass
    private readonly TenantShares _shares;
    private readonly long _room;
    private HashSet<LetterKey>? _letters; // listed again in each full pass, since only that retries a row
    private string? _error, _earlierError;

    public OutboxRelay(Book book, string name, IOutboxTable table, CancellationToken ownership)
    {
        (_book, _table, _ownership, _clock) = (book, table, ownership, book.Scheduler.RunningClock(book.Time));
        (_scan, _stepping, _runEnded) = (new(_clock), new(book.Scheduler), new(book.Scheduler));
        _memory = book.Engine.Plan.Account.Holder("outbox").Take(0, 0);
        _room = Math.Clamp(_memory.Holder.Share.Size / 8 / BytesPerChar, 1 << 20, 16 << 20);
        _shares = new(_room);
        ownership.Register(_memory.Dispose);
        Waiters = new(table, book.Scheduler, _clock);
        var options = new JobOptions("outbox-relay")
        {
            Instance = name, Time = _clock, First = NextRun.WhenWoken, HasWork = () => _runs.Count > 0,
            Backoff = new(s_patience, 3 * s_blockedPause),
        };
        _job = book.Features.Jobs.Start(options, StepAsync, ownership);
    }

    public RowWaiters Waiters { get; }

    public bool HasEnded => _ownership.IsCancellationRequested;

    /// <param name="key">The key of a row that was just written; null to start the first pass.</param>
    public void Wake(string? key)
    {
        if (key is not null)
            _scan.Announce(OutboxKey.BatchOf(key));
        _job.Wake();
    }

    /// <summary>Waits until no row that was read before this call is being sent.</summary>
    public async ValueTask DrainAsync(CancellationToken cancellationToken)
    {
        List<BatchRun> runs;
        using (await _stepping.EnterAsync(cancellationToken).ConfigureAwait(false))
            runs = [.. _runs.Values];
        await _runEnded.WaitForAsync(() => runs.TrueForAll(run => run.HasEnded), cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stop)
    {
        if (_book.Engine.Progress.Switch.IsOff)
            return NextRun.Blocked(SideEffectSwitch.Reason, s_blockedPause);
        if (_book.Level.Value < BookLevels.V04)
            return NextRun.Blocked($"The outbox needs the book at level {BookLevels.V04}. Run 'daybook upgrade finalize'.", s_blockedPause);
        using var turn = await _stepping.EnterAsync(stop).ConfigureAwait(false);
        var hasRoom = _shares.HasRoom;
        if (hasRoom)
            await SendAsync(await ReadAsync(stop).ConfigureAwait(false), stop).ConfigureAwait(false);
        await DeleteFinishedAsync(stop).ConfigureAwait(false);
        CountMemory();
        var pause = hasRoom ? _scan.Pause : s_patience;
        return (_error ?? _earlierError ?? Slowness()) is { } reason ? NextRun.Blocked(reason, pause) : NextRun.After(pause);
    }

    private string? Slowness() => _runs.FirstOrDefault(each => each.Value.IsSlow).Key is { } batch
        ? $"A command of the rows '{batch}' has no outcome yet. Check its partition, behaviors and preparation."
        : null;

    private async ValueTask<List<BatchRun>> ReadAsync(CancellationToken stop)
    {
        if (_scan.Next(out var beginsFullPass) is not { } first)
            return [];
        var page = await OutboxPage.ReadAsync(_table, first, _room / 2, stop).ConfigureAwait(false);
        if (beginsFullPass)
        {
            (_earlierError, _error) = (page.Rows.Count == 0 ? null : _error, null);
            _postponed.Clear();
            _letters = null;
        }
        if (page.Rows.Count > 0)
            _letters ??= await ListLettersAsync(stop).ConfigureAwait(false);
        _scan.Advance(page.IsCut ? OutboxKey.BatchOf(page.Rows[^1].Key) : null);
        var runs = new List<BatchRun>();
        foreach (var batch in page.Rows.DistinctBy(row => row.Key).GroupBy(row => OutboxKey.BatchOf(row.Key)))
        {
            if (_runs.ContainsKey(batch.Key) || _postponed.Contains(batch.Key))
                continue;
            var run = new BatchRun(_book, _job.Options.Instance!, [.. batch], _letters!, _clock);
            if (_shares.TryTake(run.Tenant, run.Weight))
                runs.Add(_runs[batch.Key] = run);
        }
        CountMemory();
        return runs;
    }

    private void CountMemory() => _memory.Resize(BytesPerChar * _runs.Values.Sum(run => run.Weight));

    private async ValueTask<HashSet<LetterKey>> ListLettersAsync(CancellationToken stop)
    {
        var all = await new LetterStore(_book.Storage.Value!.Coordinator).ListAsync(stop).ConfigureAwait(false);
        return [.. all.Where(each => each.Exists && each.Key.Reaction == OutboxLetters.Reaction).Select(each => each.Key)];
    }

    private async ValueTask SendAsync(List<BatchRun> runs, CancellationToken stop)
    {
        var all = Task.WhenAll(runs.Select(run => run.RunAsync(Ended, stop)));
        _job.Attach(all);
        await all.WaitAsync(s_patience, _clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        void Ended()
        {
            _runEnded.Raise();
            _job.Wake();
        }
    }

    private async ValueTask DeleteFinishedAsync(CancellationToken stop)
    {
        var ended = _runs.Where(each => each.Value.HasEnded).ToList();
        foreach (var keys in ended.SelectMany(each => each.Value.Finished).Chunk(OutboxPage.MostRows))
        {
            await _table.DeleteAsync(keys, stop).ConfigureAwait(false);
            Waiters.NoteDeleted(keys);
        }
        foreach (var (batch, run) in ended)
        {
            _runs.Remove(batch);
            _shares.Release(run.Tenant, run.Weight);
            _error ??= run.Error;
            if (run.IsComplete)
                _scan.Announce(batch); // its page may have ended inside it
            else
                _postponed.Add(batch);
        }
    }
}
