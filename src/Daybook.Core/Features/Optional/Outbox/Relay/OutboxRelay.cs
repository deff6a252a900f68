using Daybook.Jobs;
using Daybook.Outboxes;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>
/// The job that empties one outbox table. A step starts the rows that can be sent, and deletes the finished ones. It locks nothing: a
/// former owner that still runs sends the same ids in the same order.
/// </summary>
internal sealed class OutboxRelay
{
    /// <summary>A row is in memory as text and as a command.</summary>
    private const int BytesPerChar = 4;

    /// <summary>How long a step waits for its rows. Slower ones continue next to the following steps.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_blockedPause = TimeSpan.FromSeconds(1);

    /// <summary>How often those are checked. Rows that finish one by one then share a delete.</summary>
    private static readonly TimeSpan s_gathering = TimeSpan.FromMilliseconds(20);

    private readonly Book _book;
    private readonly TimeProvider _clock;
    private readonly RelayPace _pace;
    private readonly AsyncLock _stepping;
    private readonly OutboxBacklog _backlog;
    private readonly Job _job;
    private readonly MemoryGrant _memory;
    private readonly CancellationToken _ownership;
    private long _passes, _listedAt;
    private bool _hasMore;
    private string? _error;

    public OutboxRelay(Book book, string name, IOutboxTable table, OutboxBooks books, CancellationToken ownership)
    {
        (_book, Table, Books, _ownership, _clock) = (book, table, books, ownership, book.Scheduler.RunningClock(book.Time));
        (_pace, _stepping, _backlog) = (new(_clock), new(book.Scheduler), new(book, name, table, ownership));
        (Failed, Parked) = (new(_clock, RowsInFlight.MostPerTenant), new(_clock, 1));
        _memory = book.Engine.Plan.Account.Holder("outbox").Take(0, 0);
        ownership.Register(_memory.Dispose);
        InFlight = new(book, name, Math.Clamp(_memory.Holder.Share.Size / 8 / BytesPerChar, 1 << 20, 16 << 20), _clock);
        Waiters = new(table, Parked, book.Scheduler, _clock);
        var options = new JobOptions("outbox-relay")
        {
            Instance = name, Time = _clock, First = NextRun.WhenWoken, HasWork = () => InFlight.Rows.Count > 0,
            Backoff = new(s_patience, RelayPace.Interval),
        };
        _job = book.Features.Jobs.Start(options, StepAsync, ownership);
    }

    public IOutboxTable Table { get; }

    public OutboxBooks Books { get; }

    public RowsInFlight InFlight { get; }

    public RowRetries Failed { get; }

    public RowRetries Parked { get; }

    public RowWaiters Waiters { get; }

    public bool HasEnded => _ownership.IsCancellationRequested;

    public void Wake() => _job.Wake();

    /// <summary>Notes that a row is committed, or soon will be.</summary>
    public void Announce()
    {
        _pace.Announce();
        Wake();
    }

    /// <summary>Waits until no row that was read before this call is being sent.</summary>
    public async ValueTask DrainAsync(CancellationToken cancellationToken)
    {
        Task all;
        using (await _stepping.EnterAsync(cancellationToken).ConfigureAwait(false))
            all = Task.WhenAll(InFlight.Rows.Values.Select(row => row.Sending));
        await all.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stop)
    {
        if (_book.Engine.Progress.Switch.IsOff)
            return NextRun.Blocked(SideEffectSwitch.Reason, s_blockedPause);
        using var turn = await _stepping.EnterAsync(stop).ConfigureAwait(false);
        if (InFlight.HasRoom && _pace.Pause == TimeSpan.Zero)
            await SendAsync(stop).ConfigureAwait(false);
        await CollectAsync(stop).ConfigureAwait(false);
        CountMemory();
        await _backlog.RefreshAsync(stop).ConfigureAwait(false);
        if (Failed.Advance() | Parked.Advance())
            _pace.Request();
        var check = InFlight.Rows.Count > 0 ? s_gathering : Failed.IsEmpty && Parked.IsEmpty ? TimeSpan.MaxValue : s_patience;
        var pause = InFlight.HasRoom && _pace.Pause < check ? _pace.Pause : check;
        return (Failed.Error ?? _error ?? Parked.Error ?? InFlight.Slowness) is { } reason
            ? NextRun.Blocked(reason, pause)
            : NextRun.After(pause);
    }

    private async ValueTask SendAsync(CancellationToken stop)
    {
        if (_clock.GetElapsedTime(_listedAt) >= RelayPace.Interval)
            (InFlight.Letters, _listedAt) = (null, _clock.GetTimestamp());
        var limit = _pace.Begin(InFlight.Rows.Count);
        var (pass, missing) = (new RelayPass(_book, this, ++_passes), Waiters.List());
        try
        {
            await pass.RunAsync(limit, key => missing.Remove(key), stop).ConfigureAwait(false);
        }
        finally
        {
            _job.Attach(Task.WhenAll(pass.Started));
        }
        Note(pass, missing.Values);
        CountMemory();
        await Task.WhenAll(pass.Started).WaitAsync(s_patience, _clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Note(RelayPass pass, IEnumerable<Promise<bool>> missing)
    {
        _pace.End(pass);
        _backlog.Note(pass);
        (_hasMore, _error) = (pass.Left > 0 || !pass.IsComplete, pass.Error);
        if (!pass.IsComplete)
            return;
        Failed.KeepThoseOf(_passes);
        Parked.KeepThoseOf(_passes);
        foreach (var waiter in missing)
            waiter.TrySetResult(true);
    }

    private async ValueTask CollectAsync(CancellationToken stop)
    {
        var ended = InFlight.Rows.Values.Where(row => row.Sending.IsCompleted).Select(row => (Row: row, row.Sending.Result)).ToList();
        var finished = ended.Where(each => each.Result.State == RowState.Finished).Select(each => each.Row.Key);
        foreach (var keys in finished.Chunk(OutboxPage.MostRows))
        {
            await Table.DeleteAsync(keys, stop).ConfigureAwait(false);
            _backlog.NoteDeleted(keys.Length);
        }
        foreach (var (row, result) in ended)
        {
            InFlight.Remove(row);
            Note(row.Key, result);
            if (_hasMore || result.State == RowState.Skipped)
                _pace.Request();
        }
    }

    private void Note(string key, RowResult result)
    {
        if (result.State == RowState.Failed)
        {
            Failed.Add(key, result.Error!);
            InFlight.Letters = null; // the attempt may have stored one
        }
        else if (result.State != RowState.Skipped)
        {
            Failed.NoteSuccess(key);
            if (result.State == RowState.Parked)
                Parked.Add(key, result.Error!);
            else
                Parked.NoteSuccess(key);
            Waiters.NoteDecided(key);
        }
    }

    private void CountMemory() => _memory.Resize(BytesPerChar * InFlight.Rows.Values.Sum(row => row.Weight));
}
