using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>Runs one side effect on one partition: claims it, reads its events and hands them over, until the owner is gone.</summary>
internal sealed class SideEffectRunner : IProjectionRunner
{
    private readonly EffectRun _run;
    private readonly PartitionEffect _effect;
    private readonly EffectStatus _status;
    private readonly EffectReader _reader;
    private readonly TailReader? _tail;
    private readonly Promise<bool> _stopped;
    private JournalOffset _next;
    private bool _hasBegun;

    /// <param name="effect">What it runs.</param>
    /// <param name="feed">The feed of the partition.</param>
    /// <param name="tail">Its place in what others read of the same feed; null when it reads alone.</param>
    /// <param name="context">What it shares with other runners.</param>
    /// <param name="random">Spreads its delays.</param>
    public SideEffectRunner(SideEffect effect, IEventFeed feed, TailReader? tail, ProjectionRunnerContext context, Random random)
    {
        (_tail, _stopped) = (tail, new Promise<bool>(context.Scheduler));
        _run = new EffectRun(effect, feed, context, random, Changed);
        _effect = effect.On(_run);
        (_status, _reader) = (new EffectStatus(_run, _effect), new EffectReader(_run, tail));
    }

    public CheckpointGuard? Guard => null;

    public Completeness? Completeness => null;

    public ProjectionStatus Status => _status.Current;

    public IEnumerable<ProjectionStatus> Statuses => [Status];

    public bool HasCaughtUp => _status.Phase == ProjectionState.Running;

    public bool HasWork => _status.HasWork;

    public Task WaitForAsync(Position position, CancellationToken cancellationToken) =>
        _status.WaitForAsync(position.Offset, cancellationToken);

    public void Resume(Position? skip)
    {
        if (_status.Phase == ProjectionState.Stopped || !_run.Obstacles.TryResume(skip?.Offset))
        {
            var status = Status;
            throw RunnerErrors.Refused(
                status, status.State == ProjectionState.Parked ? $"is not parked at an event at offset {skip?.Offset}" : "is not parked");
        }
    }

    /// <summary>Only a read model can be accepted as incomplete.</summary>
    public void ResumeAfterTruncation()
    {
    }

    public async Task RunAsync(Job job, CancellationToken stop)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        (_run.Job, _run.Stopping, _run.Ending) = (job, stop, ending.Token);
        var working = Task.WhenAll(SuperviseAsync(WatchOwnerAsync()), SuperviseAsync(InsistAsync()));
        await ((Task)_stopped.Task).WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _run.Context.Scheduler.CancelAsync(ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await working.ConfigureAwait(false);
        await _effect.DisposeAsync().ConfigureAwait(false);
        await _run.Obstacles.Retries.EndAsync().ConfigureAwait(false);
        await _run.Progress.EndAsync().ConfigureAwait(false);
    }

    public void End()
    {
        _tail?.Dispose();
        _run.Effect.NoteStarted(_run.Feed.Partition);
        _status.Phase = ProjectionState.Stopped;
    }

    /// <summary>A part that fails restarts the runner, unless the run is ending anyway.</summary>
    private async Task SuperviseAsync(Task part)
    {
        await part.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_run.Stopping.IsCancellationRequested && !_run.Ending.IsCancellationRequested)
            _run.Job.Attach(part);
    }

    /// <summary>A run that waits for a retry or an operator reads nothing, and would not notice that the owner is gone.</summary>
    private async Task WatchOwnerAsync()
    {
        if (_run.Feed is not PartitionFeed owned)
            return;
        await owned.StoppedAsync(_run.Ending).ConfigureAwait(false);
        if (_run.Obstacles.Worst?.State != ProjectionState.Stopped)
            await _run.Obstacles.WaitAsync(this, owned.Stopped!, _run.Progress.Checkpoint).ConfigureAwait(false);
    }

    /// <summary>Starts again after each failure. Ends only by cancellation.</summary>
    private async Task InsistAsync()
    {
        while (true)
        {
            try
            {
                _run.Stopping.ThrowIfCancellationRequested();
                await StartAsync(_run.Ending).ConfigureAwait(false);
                await FollowAsync().ConfigureAwait(false);
            }
            catch (Exception error) when (!_run.Stopping.IsCancellationRequested && !_run.Ending.IsCancellationRequested)
            {
                if (_run.Progress.Stored.InBook is not null || ProjectionFailures.Of(error) != FailureKind.Retry)
                    _run.Effect.NoteStarted(_run.Feed.Partition); // its status shows the failure
                await _run.Obstacles.WaitAsync(_run.Feed, error, _next).ConfigureAwait(false);
            }
        }
    }

    private async ValueTask StartAsync(CancellationToken stop)
    {
        _status.NoteClaiming();
        var (stored, checkpoint) = (_run.Progress.Stored, await ClaimAsync(stop).ConfigureAwait(false));
        await _effect.PrepareAsync(stop).ConfigureAwait(false);
        _run.Effect.NoteStarted(_run.Feed.Partition);
        if (_run.Effect.Switch is { } held)
            await held.WaitUntilOnAsync(stop).ConfigureAwait(false);
        _status.Publish(); // it may have been off
        if (!_hasBegun)
        {
            await stored.CheckAsync(checkpoint, stop).ConfigureAwait(false);
            checkpoint = (_run.Feed as PartitionFeed)?.PassCut?.Invoke(_run.Effect.Id, checkpoint) ?? checkpoint;
            _run.Progress.Begin(checkpoint, await stored.SkippedAsync(stop).ConfigureAwait(false));
            _hasBegun = true;
        }
        _next = await _effect.ResumeAsync(stop).ConfigureAwait(false);
    }

    private async ValueTask<JournalOffset> ClaimAsync(CancellationToken stop)
    {
        Exception? failure = null;
        try
        {
            return await _run.Progress.Stored.ClaimAsync(stop).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            failure = error;
            throw;
        }
        finally
        {
            _run.Context.Claims?.Tried(_run.Effect.Id, _run.Effect.Checkpoints is not null, failure);
        }
    }

    /// <summary>Returns when effects were lost.</summary>
    private async ValueTask FollowAsync()
    {
        var hasCaughtUp = _next >= _run.Feed.Head;
        if (hasCaughtUp)
            _run.Obstacles.Clear(_run.Feed);
        _status.Phase = hasCaughtUp ? ProjectionState.Running : ProjectionState.CatchingUp;
        while (await FollowOnceAsync().ConfigureAwait(false) is { } head)
        {
            _run.Obstacles.Clear(_run.Feed);
            if (!HasCaughtUp && _next >= head)
                _status.Phase = ProjectionState.Running;
        }
    }

    /// <summary>A separate method, so that no variable keeps a batch during the wait for the next.</summary>
    /// <returns>The head before the batch was read; null when effects were lost.</returns>
    private async ValueTask<JournalOffset?> FollowOnceAsync()
    {
        using var lease = BatchLease.Begin();
        if (await _reader.ReadAsync(_next, HasCaughtUp, lease, _effect.Loss).ConfigureAwait(false) is not { } read)
            return null;
        _status.Publish();
        return await TakeAsync(read).ConfigureAwait(false) is { } poison ? throw poison : read.Head;
    }

    /// <summary>Hands over the records before the first event that cannot be decoded or taken.</summary>
    /// <returns>The failure of that event; null if there is none.</returns>
    private async ValueTask<PoisonEventException?> TakeAsync(DecodedBatch read)
    {
        var poison = read.Poison;
        while ((poison?.Recorded.Position.Offset ?? read.Next) is var end && end > _next)
        {
            try
            {
                var batch = new ProjectionBatch(_run.Feed.Partition, _run.Feed.Epoch, _next, end, BatchDecoder.Before(read.Events, end));
                await ConsumerThreads.CallAsync(_run.Context.Scheduler, () => _effect.TakeAsync(batch, _run.Ending)).ConfigureAwait(false);
                _next = end;
            }
            catch (PoisonEventException earlier) when (earlier.Recorded.Position.Offset < end)
            {
                poison = earlier;
            }
        }
        return poison;
    }

    private void Changed()
    {
        _status.Publish();
        if (_run.Obstacles.Worst?.State == ProjectionState.Stopped)
            _stopped.TrySetResult(true);
    }
}
