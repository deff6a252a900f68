using Daybook.Core.Consumers;
using Daybook.Core.Log;

namespace Daybook.Reactions;

/// <summary>
/// Keeps the attempts of a run in the book, without a write for each event. Only the events that existed at the takeover can have ended
/// an earlier owner's process. While it delivers these <i>suspects</i>, a run marks its record. A run that finds the mark <i>watches</i>
/// them: it records each attempt before it is made, and makes one at a time. Safe for many threads.
/// </summary>
internal sealed class StoredAttempts(EffectRun run, BookProgress book) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly AttemptTable _table = new(run.Status.Attempts);
    private readonly SuspectEvents _events = new(run.Feed.TakenOverAt, run.Context.Time);
    private int _suspects;
    private bool _hasPassedSuspects;

    /// <summary>Whether the event may have ended an earlier process. The reaction's code must then get it only in a watched attempt.
    /// Otherwise the record is marked, because asking whether the event concerns the reaction may end this process.</summary>
    public async ValueTask<bool> DistrustsAsync(RecordedEvent recorded)
    {
        if (!IsInherited(recorded))
            return false;
        if (await FindAsync(recorded).ConfigureAwait(false) is { Crashes: > 0 } || (_table.WasMarked && _events.IsInTime))
            return true;
        lock (_lock)
        {
            if (!_events.Includes(recorded) || !_table.Mark(true))
                return false;
        }
        await _table.SaveAsync(run.Ending).ConfigureAwait(false);
        return false;
    }

    /// <summary>Continues the counts of earlier owners, before the first attempt at an event.</summary>
    public async ValueTask BeginAsync(RecordedEvent recorded, Delivery delivery)
    {
        if (!IsInherited(recorded))
            return;
        if (await FindAsync(recorded).ConfigureAwait(false) is { } found)
        {
            (delivery.Attempts, delivery.Failures, delivery.Crashes) = (found.Count, found.Count, found.Crashes);
            delivery.HasCrashed = found.Crashes > 0;
            delivery.Earlier = book.Now > found.Since ? book.Now - found.Since : TimeSpan.Zero;
        }
        lock (_lock)
        {
            if (!(delivery.IsSuspect = _events.Includes(recorded)))
                return;
            _suspects++;
            _table.Mark(true);
        }
        await _table.SaveAsync(run.Ending).ConfigureAwait(false);
    }

    /// <summary>Whether the next attempt must go through <see cref="WatchAsync"/>.</summary>
    public bool IsWatched(Delivery delivery) => delivery.Crashes > 0 || (delivery.IsSuspect && _table.WasMarked && _events.IsInTime);

    /// <summary>Makes an attempt that counts even if the process ends during it.</summary>
    public async ValueTask WatchAsync(RecordedEvent recorded, Delivery delivery, Func<ValueTask> call)
    {
        Task attempt;
        using (await book.Suspects.EnterAsync(run.Ending).ConfigureAwait(false))
        {
            var isWatched = IsWatched(delivery); // the time may be over by now
            if (isWatched)
                await SaveAsync(recorded, delivery, isInFlight: true).ConfigureAwait(false);
            attempt = CallAsync();
            if (isWatched)
            {
                await book.Suspects.HoldAsync(attempt, run.Ending).ConfigureAwait(false);
                await SaveAsync(recorded, delivery, isInFlight: false).ConfigureAwait(false);
            }
        }
        await attempt.ConfigureAwait(false);

        async Task CallAsync()
        {
            await run.Context.Scheduler.YieldAsync().ConfigureAwait(false); // the reaction may block
            await call().ConfigureAwait(false);
        }
    }

    /// <summary>Notes a failed attempt. The book has it within about a second.</summary>
    public void NoteFailure(RecordedEvent recorded, Delivery delivery)
    {
        _table.Set(AttemptsOf(recorded, delivery));
        _table.SaveSoon();
    }

    /// <summary>The reaction has handled the event, or has given up after an error.</summary>
    public void Forget(RecordedEvent recorded)
    {
        if (!_table.IsEmpty && _table.Remove(AttemptRecord.KeyOf(recorded)))
            _table.SaveSoon();
    }

    /// <summary>Progress may pass the event. One that ends the process stays known, in case it is delivered again.</summary>
    public void End(RecordedEvent recorded, Delivery delivery)
    {
        if (delivery.Crashes == 0)
            Forget(recorded);
        lock (_lock)
            _suspects -= delivery.IsSuspect ? 1 : 0;
    }

    /// <summary>Removes the mark once the suspects are finished.</summary>
    public void NoteProgress(JournalOffset watermark)
    {
        lock (_lock)
        {
            if (_hasPassedSuspects || _suspects > 0 || (watermark < run.Feed.TakenOverAt && _events.IsInTime))
                return;
            _hasPassedSuspects = true;
        }
        if (_table.Mark(false))
            _table.SaveSoon();
    }

    public ValueTask DisposeAsync() => _table.EndAsync();

    private async ValueTask<EventAttempts?> FindAsync(RecordedEvent recorded)
    {
        await _table.LoadOnceAsync().ConfigureAwait(false);
        return _table.IsEmpty ? null : _table.Find(AttemptRecord.KeyOf(recorded));
    }

    private bool IsInherited(RecordedEvent recorded) => recorded.Position.Offset < run.Feed.TakenOverAt;

    private ValueTask SaveAsync(RecordedEvent recorded, Delivery delivery, bool isInFlight)
    {
        _table.Set(AttemptsOf(recorded, delivery) with { IsInFlight = isInFlight });
        return _table.SaveAsync(run.Ending);
    }

    private EventAttempts AttemptsOf(RecordedEvent recorded, Delivery delivery) => new(
        recorded.Position.Offset.Value, AttemptRecord.KeyOf(recorded), delivery.Attempts, book.Now - delivery.Lasting(run.Context.Time))
    {
        Crashes = delivery.Crashes,
    };
}
