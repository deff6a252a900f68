using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>
/// The <see cref="AttemptsState"/> of a run in memory, and its writes. Deliveries matter more than their counts, so a failure of the
/// coordinator does not stop them. Safe for many threads.
/// </summary>
internal sealed class AttemptTable(AttemptScope run)
{
    /// <summary>The failures of so many events are kept. There is always room for those that have ended a process.</summary>
    private const int MostFailing = 64;
    private const int MostStored = 256;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly AsyncLock _turn = new(run.Context.Scheduler);
    private readonly Dictionary<string, EventAttempts> _events = new(StringComparer.Ordinal);
    private readonly BookProgress? _book = run.Context.Book; // outside a book, the table is only in memory
    private volatile bool _isLoaded;
    private bool _isMarked;
    private bool _isSaveDue;
    private long _changes;
    private long _saved;

    /// <summary>Whether the last owner's process ended while it delivered suspects. Known after <see cref="LoadOnceAsync"/>.</summary>
    public bool WasMarked { get; private set; }

    public bool IsEmpty
    {
        get
        {
            lock (_lock)
                return _events.Count == 0;
        }
    }

    private bool IsSaved
    {
        get
        {
            lock (_lock)
                return _saved == _changes;
        }
    }

    /// <summary>Adds what earlier owners have recorded.</summary>
    public async ValueTask LoadOnceAsync()
    {
        if (_isLoaded || _book is null)
            return;
        using var turn = await _turn.EnterAsync(run.Ending()).ConfigureAwait(false);
        await _book.TryAsync(() => LoadAsync(run.Ending()), run.Ending()).ConfigureAwait(false);
    }

    /// <summary>The attempts at an event; null for none.</summary>
    public EventAttempts? Find(string @event)
    {
        lock (_lock)
            return _events.GetValueOrDefault(@event);
    }

    /// <returns>Whether that is a change.</returns>
    public bool Mark(bool isMarked)
    {
        lock (_lock)
        {
            if (_isMarked == isMarked)
                return false;
            (_isMarked, _changes) = (isMarked, _changes + 1);
            return true;
        }
    }

    public void Set(EventAttempts attempts)
    {
        lock (_lock)
        {
            if (attempts.IsInFlight || _events.Count < MostFailing || _events.ContainsKey(attempts.Event))
                (_events[attempts.Event], _changes) = (attempts, _changes + 1);
        }
    }

    /// <returns>Whether the event had an entry.</returns>
    public bool Remove(string @event)
    {
        lock (_lock)
        {
            if (!_events.Remove(@event))
                return false;
            _changes++;
            return true;
        }
    }

    /// <summary>The process has survived the attempt at an event, or with null at all events.</summary>
    /// <returns>Whether one was in flight.</returns>
    public bool Land(string? @event)
    {
        lock (_lock)
        {
            var landed = _events.Values.Where(each => each.IsInFlight && (@event is null || each.Event == @event)).ToList();
            landed.ForEach(each => Set(each with { IsInFlight = false }));
            return landed.Count > 0;
        }
    }

    /// <summary>Records that the run has ended in order. Never throws.</summary>
    public ValueTask EndAsync()
    {
        Mark(false);
        Land(null);
        return _book is null ? default : new(_book.BrieflyAsync(SaveAsync(CancellationToken.None).AsTask()));
    }

    /// <summary>Writes the changes so far. Callers that wait together share a write. Never throws.</summary>
    public async ValueTask SaveAsync(CancellationToken cancellationToken)
    {
        if (!IsSaved && _book is not null)
            await _book.TryAsync(() => WriteAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Writes in the background, at most once a second.</summary>
    public void SaveSoon()
    {
        if (_book is null || Interlocked.Exchange(ref _isSaveDue, true))
            return;
        var options = new JobOptions("attempts") { Instance = run.Key, Backoff = new(s_pause, s_pause), LogFailure = _book.LogFailure };
        run.Context.Jobs.Start(options, SaveStepAsync, run.Ending());
    }

    private async ValueTask<NextRun> SaveStepAsync(Job job, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (!(_isSaveDue = _saved != _changes))
                return NextRun.Done;
        }
        await WriteAsync(cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        return NextRun.After(s_pause);
    }

    private async Task LoadAsync(CancellationToken cancellationToken)
    {
        if (_isLoaded)
            return;
        var state = AttemptsState.TryParse(await _book!.Storage.Coordinator.ReadAsync(run.Key, cancellationToken).ConfigureAwait(false));
        var handled = run.Checkpoint().Value;
        lock (_lock)
        {
            foreach (var each in state?.Events.Where(each => each.Offset >= handled) ?? [])
                _events.TryAdd(each.Event, each with { Crashes = each.Crashes + (each.IsInFlight ? 1 : 0), IsInFlight = false });
        }
        (WasMarked, _isLoaded) = (state?.IsMarked ?? false, true);
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (IsSaved)
            return;
        await LoadAsync(cancellationToken).ConfigureAwait(false);
        AttemptsState state;
        long changes;
        lock (_lock)
        {
            List<EventAttempts> events = [.. _events.Values.OrderBy(each => each.Offset).TakeLast(MostStored)];
            (state, changes) = (new AttemptsState { Epoch = run.Epoch.Value, IsMarked = _isMarked, Events = events }, _changes);
        }
        await state.WriteAsync(_book!.Storage.Coordinator, run.Key, cancellationToken).ConfigureAwait(false);
        lock (_lock)
            _saved = changes;
    }
}
