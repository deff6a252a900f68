using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>
/// The events that a concurrent reaction has read from one partition and not finished. The runner only reads and adds them, so its
/// checkpoint is ahead; the reaction's progress is the low watermark, which is recorded in the background.
/// </summary>
internal sealed class ReactionWindow : IAsyncDisposable
{
    /// <summary>The most events that wait. At this limit the runner stops reading until one finishes.</summary>
    public const int Limit = 10_000;

    private readonly CancellationTokenSource _stop = new();
    private readonly IEventFeed _feed;
    private readonly Deliverer _deliverer;
    private readonly WindowContext _context;
    private readonly WatermarkRecorder _progress;
    private readonly StreamLanes _lanes;
    private readonly Signal _signal;
    private readonly Action _changed;
    private volatile Unrecorded? _unrecorded;
    private Task? _recording;

    public ReactionWindow(ISideEffectWriter writer, IEventFeed feed, Deliverer deliverer, Slots slots, WindowContext context,
        Action changed)
    {
        (_feed, _deliverer, _context, _changed) = (feed, deliverer, context, changed);
        _signal = new Signal(context.Scheduler);
        _progress = new WatermarkRecorder(writer, feed);
        _lanes = new StreamLanes(deliverer, slots, context, _progress.Skip, Changed);
    }

    /// <summary>The recorded progress: every event before it is finished.</summary>
    public JournalOffset Checkpoint => _progress.Recorded;

    /// <summary>Why progress cannot move by itself: it has reached a parked event, or the partition is lost. Null while it can.</summary>
    public Exception? HaltedBy => Stopped ?? (_lanes.IsParked && Checkpoint >= _lanes.Watermark ? _lanes.Worst?.Error : null);

    private Exception? Stopped => _unrecorded is { IsFinal: true } unrecorded ? unrecorded.Error : null;

    /// <summary>Claims the partition, the first time. A runner that starts again after a failed read leaves the window as it is.</summary>
    /// <returns>The offset to read from.</returns>
    public async ValueTask<JournalOffset> StartAsync(CancellationToken cancellationToken)
    {
        if (_recording is null)
        {
            await _progress.StartAsync(cancellationToken).ConfigureAwait(false);
            _lanes.Unread = _progress.Recorded;
            _recording = RecordAsync(_stop.Token);
        }
        return _lanes.Unread;
    }

    /// <summary>Returns when all events of a batch are in the window, which may be long before they are handled.</summary>
    public async ValueTask AddAsync(ProjectionBatch batch, CancellationToken cancellationToken)
    {
        foreach (var skipped in batch.Skipped)
            _progress.Skip(skipped);
        foreach (var projected in batch.Events.Where(_deliverer.MayConcern))
        {
            await _signal.WaitForAsync(() => _unrecorded?.IsFinal ?? _lanes.WantsMore, cancellationToken).ConfigureAwait(false);
            if (Stopped is { } error)
                throw error;
            _lanes.Add(projected, _stop.Token);
        }
        _lanes.Unread = batch.Next;
        _signal.Raise();
    }

    /// <inheritdoc cref="StreamLanes.TryResume"/>
    public bool TryResume(JournalOffset? skip) => !_stop.IsCancellationRequested && _lanes.TryResume(skip);

    /// <summary>Turns the status of the runner into that of the reaction.</summary>
    public ProjectionStatus Show(ProjectionStatus runner)
    {
        var status = runner with { Checkpoint = Checkpoint, Skipped = _progress.Skipped };
        var (unrecorded, worst) = (_unrecorded, _lanes.Worst);
        if (runner.State == ProjectionState.Stopped)
            return status;
        if (unrecorded is { IsFinal: true })
            return Failed(status, ProjectionState.Stopped, unrecorded.Error, null);
        if (worst is { IsParked: true })
            return Failed(status, ProjectionState.Parked, worst.Error, worst.Event.Recorded) with { ParkedAt = worst.Event.Recorded };
        if (runner.State == ProjectionState.Parked)
            return status;
        if (unrecorded is not null)
            return Retrying(status, unrecorded.Error, null, unrecorded.Count, _context.Time.GetElapsedTime(unrecorded.Since));
        return worst is null ? status : Retrying(status, worst.Error, worst.Event.Recorded, worst.Count, worst.Event.Lasting);
    }

    /// <summary>Cancels the attempts in flight, waits for them, and records how far they came. Never throws.</summary>
    public async ValueTask DisposeAsync()
    {
        await _context.Scheduler.CancelAsync(_stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _signal.WaitForAsync(() => _lanes.HasEnded).ConfigureAwait(false);
        await (_recording ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_unrecorded is null && _lanes.Watermark > Checkpoint)
        {
            await _progress.RecordAsync(_lanes.Watermark, CancellationToken.None).AsTask()
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        _stop.Dispose();
    }

    private async Task RecordAsync(CancellationToken stop)
    {
        while (Stopped is null)
        {
            await _signal.WaitForAsync(() => _lanes.Watermark > Checkpoint, stop).ConfigureAwait(false);
            try
            {
                await _progress.RecordAsync(_lanes.Watermark, stop).ConfigureAwait(false);
                _unrecorded = null;
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                _unrecorded = new Unrecorded(error, (_unrecorded?.Count ?? 0) + 1, _unrecorded?.Since ?? _context.Time.GetTimestamp());
                var state = Stopped is null ? ProjectionState.Retrying : ProjectionState.Stopped;
                _context.Log(state, new Position(_feed.Partition, Checkpoint), error, null);
            }
            Changed();
            if (_unrecorded is { IsFinal: false, Count: var failures })
            {
                await _context.Scheduler.DelayAsync(_context.DelayAfter(failures, RetryPolicy.Default), _context.Time, stop)
                    .ConfigureAwait(false);
            }
        }
        await _context.Scheduler.CancelAsync(_stop).ConfigureAwait(false);
    }

    private void Changed()
    {
        _changed();
        _signal.Raise();
    }

    private ProjectionStatus Retrying(ProjectionStatus status, Exception error, RecordedEvent? recorded, int failures, TimeSpan lasting) =>
        Failed(status, ProjectionState.Retrying, error, recorded) with
        {
            RetryingAt = recorded, FailedAttempts = failures, IsOverdue = status.IsOverdue || lasting > _context.OverdueAfter,
        };

    private ProjectionStatus Failed(ProjectionStatus status, ProjectionState state, Exception error, RecordedEvent? recorded) => status with
    {
        State = state,
        Code = (error as DaybookException)?.Code,
        Error = _context.Describe(error, recorded) + (_lanes.IsFull ? $" (No more events are read while {Limit} are waiting.)" : ""),
    };

    /// <summary>Progress could not be recorded. Until it can, no more events are added.</summary>
    /// <param name="Error">The last error.</param>
    /// <param name="Count">The failures in a row.</param>
    /// <param name="Since">The timestamp of the first.</param>
    private sealed record Unrecorded(Exception Error, int Count, long Since)
    {
        public bool IsFinal { get; } = ProjectionFailures.Of(Error) == FailureKind.Stop;
    }
}
