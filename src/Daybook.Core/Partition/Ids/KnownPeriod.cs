using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// What a process that claims command ids knows of the book's <see cref="ClaimPeriod"/>. It need not poll: an owner that does not claim
/// ends the period, and then surveys all owners before it records an id. Thread-safe.
/// </summary>
/// <param name="storage">The book.</param>
/// <param name="retention">See <see cref="DaybookOptions.CommandRetention"/>.</param>
/// <param name="scheduler">Runs what waits.</param>
/// <param name="time">Measures the age of the period.</param>
internal sealed class KnownPeriod(Opening<StoredBook> storage, TimeSpan retention, Scheduler scheduler, TimeProvider time)
{
    private readonly AsyncLock _reading = new(scheduler);
    private volatile View _view = new(null, TimeSpan.Zero, ReadAt: 0, Doubts: 0, Surveys: 0);
    private long _doubts;
    private long _surveys;

    /// <summary>The age at which all ids without a claim are past the retention. An earlier clearance may still be used at first.
    /// </summary>
    public TimeSpan FullAge { get; } = retention + IdClearance.Lifetime;

    /// <summary>Called when a read shows that the state has changed.</summary>
    public Action? Changed { get; set; }

    /// <summary>Notes a survey by a process that does not claim.</summary>
    public void Doubt()
    {
        Interlocked.Increment(ref _surveys);
        Interlocked.Increment(ref _doubts);
    }

    /// <summary>Whether every attempt of a command that must be found has a claim. Call it after the clearance was opened: a survey that
    /// comes later revokes that.</summary>
    /// <param name="cause">See <see cref="CommandOptions.CausedAt"/>.</param>
    public async ValueTask<bool> CoversAsync(long cause) =>
        Covers(_view, cause) && Covers(await CurrentAsync(CancellationToken.None).ConfigureAwait(false), cause);

    /// <summary>Reads the record.</summary>
    /// <returns>The record, and for how long it has been <see cref="ClaimState.On"/> at least.</returns>
    public async ValueTask<(ClaimPeriod? Period, TimeSpan Age)> ReadAsync(CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _doubts);
        var view = await CurrentAsync(cancellationToken).ConfigureAwait(false);
        return (view.Period, AgeOf(view));
    }

    /// <summary>Call it after a journal was taken over, and before its owner serves. Surveys may have gone to the previous owner.</summary>
    public Task ArriveAsync(CancellationToken cancellationToken) => ReadAsync(cancellationToken).AsTask();

    /// <summary>The id of a reaction or timer is remembered for ever, and no attempt is older than its cause.</summary>
    private bool Covers(View view, long cause) => view.Period switch
    {
        { State: ClaimState.Always } => true,
        { State: ClaimState.On } period when AgeOf(view) >= FullAge => cause == 0 || cause > period.Since + (CommandRun.ClockMargin / 1000),
        _ => false,
    };

    private TimeSpan AgeOf(View view) => view.Age + time.GetElapsedTime(view.ReadAt);

    /// <summary>A view whose read began after the last doubt. Concurrent callers share a read.</summary>
    private async ValueTask<View> CurrentAsync(CancellationToken cancellationToken)
    {
        var doubts = Interlocked.Read(ref _doubts);
        if (_view.Doubts >= doubts)
            return _view;
        using var turn = await _reading.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_view.Doubts < doubts)
            await ReplaceViewAsync(cancellationToken).ConfigureAwait(false);
        return _view;
    }

    private async ValueTask ReplaceViewAsync(CancellationToken cancellationToken)
    {
        var doubts = Interlocked.Read(ref _doubts);
        var surveys = Interlocked.Read(ref _surveys);
        var book = await storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        var period = surveys > _view.Surveys
            ? await book.ConfirmClaimPeriodAsync(cancellationToken).ConfigureAwait(false)
            : await book.ReadClaimPeriodAsync(cancellationToken).ConfigureAwait(false);
        var isSame = period?.Continues(_view.Period) ?? _view.Period is null;
        var stored = TimeSpan.FromMilliseconds(period?.Age ?? 0);
        var counted = isSame ? AgeOf(_view) : TimeSpan.Zero;
        _view = new View(period, counted > stored ? counted : stored, time.GetTimestamp(), doubts, surveys);
        if (!isSame)
            Changed?.Invoke();
    }

    /// <param name="Period">The record, if any.</param>
    /// <param name="Age">Its age when it was read.</param>
    /// <param name="ReadAt">The timestamp of that moment.</param>
    /// <param name="Doubts">How many reasons to read the record came before the read.</param>
    /// <param name="Surveys">How many of those were surveys.</param>
    private sealed record View(ClaimPeriod? Period, TimeSpan Age, long ReadAt, long Doubts, long Surveys);
}
