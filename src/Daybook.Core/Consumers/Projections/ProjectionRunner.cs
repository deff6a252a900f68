using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Reactions;
using Daybook.Scheduling;
using static Daybook.Projections.RunnerErrors;

namespace Daybook.Projections;

/// <summary>
/// Drives one projection on one partition: carries out the steps of <see cref="RunnerMachine"/> in order, one at a time, and publishes
/// how it stands. Reads status and takes requests from any thread.
/// </summary>
internal sealed class ProjectionRunner
{
    private const int MostLoggedTypes = 100;

    private readonly IProjectionWriter _writer;
    private readonly EventAudience _audience;
    private readonly HashSet<string> _undecoded = new(StringComparer.Ordinal);
    private readonly ProjectionPace? _pace;
    private readonly IEventFeed _feed;
    private readonly TailReader? _tail;
    private readonly ProjectionRunnerContext _context;
    private readonly RunnerMachine _machine;
    private readonly Random _random;
    private readonly CheckpointWaiters _waiters;
    private readonly ReactionWindow? _window;
    private readonly ReadAhead _ahead = new();
    private readonly Lock _lock = new();
    private volatile bool _caughtUp;
    private Promise<bool>? _parked;
    private FailingEvent? _retried;
    private Task<bool> _resumed = Task.FromResult(false);
    private DecodedBatch _read = DecodedBatch.Nothing;
    private long _troubledSince;
    private JournalOffset _applied;
    private ProjectionStatus _status;

    /// <param name="build">What it runs.</param>
    /// <param name="feed">What it reads.</param>
    /// <param name="tail">Its place in what others read of the same feed; null when it reads alone.</param>
    /// <param name="context">What it shares with other runners.</param>
    /// <param name="random">Spreads its pauses.</param>
    internal ProjectionRunner(ProjectionBuild build, IEventFeed feed, TailReader? tail, ProjectionRunnerContext context, Random random)
    {
        if (build.Writer is ISideEffectWriter effects)
            context = context with { Options = context.Options.InBatchesOf(effects.BatchRecords) };
        (_writer, _pace, _feed, _tail, _context, _random) = (build.Writer, build.Pace, feed, tail, context, random);
        _audience = context.Audiences.GetValueOrDefault(_writer.Projection.Name, EventAudience.Default);
        _waiters = new CheckpointWaiters(context.Scheduler);
        _machine = new RunnerMachine(_writer.Projection, feed.Partition, context.Options);
        _window = (_writer as ReactionWriter)?.WindowOn(feed, context, random, ReleaseWaiters);
        _status = Snapshot();
        _troubledSince = context.Time.GetTimestamp();
    }

    /// <summary>Null where the sink is not checked for lost commits.</summary>
    internal CheckpointGuard? Guard { get; init; }

    /// <summary>Null for anything but a read model of the application in a book.</summary>
    internal Completeness? Completeness { get; init; }

    private ProjectionPace? PaceNow => _caughtUp ? null : _pace;

    internal ProjectionStatus Status
    {
        get
        {
            var status = Volatile.Read(ref _status);
            var overdue = IsTroubled(status.State)
                && _context.Time.GetElapsedTime(Volatile.Read(ref _troubledSince)) > _context.Options.OverdueAfter;
            if (status.State is ProjectionState.Running or ProjectionState.CatchingUp
                && (_writer as ISideEffectWriter)?.TroubleIn(_feed.Partition) is { } trouble)
            {
                status = status with { State = ProjectionState.Retrying, Error = trouble.Reason, Code = ErrorCode.Unavailable };
                overdue = trouble.Lasting > _context.Options.OverdueAfter;
            }
            var checkpoint = Guard?.Limit(status.Checkpoint) ?? status.Checkpoint;
            status = status with { Checkpoint = checkpoint, Head = _feed.Head, IsOverdue = overdue };
            return _window?.Show(status) ?? Completeness?.Describe(status) ?? status;
        }
    }

    /// <summary>True from just before the sink is notified that the end of the journal was reached.</summary>
    internal bool HasCaughtUp => _caughtUp;

    /// <summary>A batch that ends the wait has just checked the sink. A checkpoint from before the call may have been lost since.</summary>
    internal Task WaitForAsync(JournalOffset offset, CancellationToken cancellationToken)
    {
        var wait = _waiters.WaitAsync(offset, cancellationToken);
        return Guard is not null && wait.IsCompletedSuccessfully ? ConfirmAsync(Guard) : wait;

        async Task ConfirmAsync(CheckpointGuard guard)
        {
            if (await guard.ConfirmAsync(offset, cancellationToken).ConfigureAwait(false) is { } halted)
                throw Halted(halted, _machine.Error);
            await _waiters.WaitAsync(offset, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Runs until a later owner takes over, the feed ends or the token is cancelled. Never throws.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        await _context.Scheduler.YieldAsync().ConfigureAwait(false);
        var step = RunnerMachine.First;
        while (step.Act != RunnerAct.Stop)
        {
            RunnerInput input;
            try
            {
                input = Guard is null
                    ? await PerformAsync(step, stop).ConfigureAwait(false)
                    : await Guard.PerformAsync(step, PerformAsync, stop).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                break;
            }
            catch (Exception error)
            {
                input = _retried is { IsSkipped: true } skipped && !skipped.IsPassedBy(error)
                    ? new RunnerInput.Resumed(Skip: true)
                    : new RunnerInput.Failed(error, _random.NextDouble());
            }
            step = _machine.On(input);
            Publish(step);
            Guard?.Observe(input, _status);
        }
        if (_window is not null)
            await _window.DisposeAsync().ConfigureAwait(false);
        await _ahead.EndAsync().ConfigureAwait(false);
        _tail?.Dispose();
        if (_writer is ISideEffectWriter effects)
            await effects.EndAsync(_feed.Partition, _feed.Epoch).ConfigureAwait(false);
        End();
        Guard?.End(_status);
    }

    /// <summary>Sets a parked runner going, or skips the event that a reaction is retrying.</summary>
    /// <param name="skip">The position of the event to leave out; null to try it again.</param>
    internal void Resume(JournalOffset? skip)
    {
        lock (_lock)
        {
            if (_retried is { } retried && retried.Recorded.Position.Offset == skip)
                retried.Resume(skip: true);
            else if (_window?.TryResume(skip) != true)
                Unpark(skip);
            ReleaseWaiters();
        }
    }

    /// <summary>Retries if the runner is parked at truncated records.</summary>
    internal void ResumeAfterTruncation()
    {
        lock (_lock)
        {
            if (_parked is not null && _status.Code == ErrorCode.Truncated)
                Resume(null);
        }
    }

    private void Unpark(JournalOffset? skip)
    {
        if (_parked is null)
            throw Refused(Status, "is not parked");
        if (skip is not null && _status.ParkedAt?.Position.Offset != skip)
            throw Refused(Status, $"is not parked at an event at offset {skip}");
        Volatile.Write(ref _troubledSince, _context.Time.GetTimestamp());
        Volatile.Write(ref _status, _status with { State = ProjectionState.Starting, Error = null, Code = null, ParkedAt = null });
        _parked.TrySetResult(skip is not null);
        _parked = null;
    }

    private async ValueTask<RunnerInput> PerformAsync(RunnerStep step, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        switch (step.Act)
        {
            case RunnerAct.Start:
                _ahead.Drop();
                _applied = await StartAsync(stop).ConfigureAwait(false);
                if (_feed is PartitionFeed { Recover: { } recover })
                    _applied = await recover(_writer, _applied, stop).ConfigureAwait(false);
                var head = _feed.Head;
                if (_applied > head)
                    await _writer.DisownAsync(_feed.Partition, _feed.Epoch, head, stop).ConfigureAwait(false);
                if (Completeness is not null)
                    await Completeness.LoadAsync(_applied, stop).ConfigureAwait(false);
                return new RunnerInput.Started(_applied, head, await _writer.SkippedAsync(_feed.Partition, stop).ConfigureAwait(false));
            case RunnerAct.Read:
                return await ReadAsync(step.Offset, stop).ConfigureAwait(false);
            case RunnerAct.Apply:
                return await ApplyAsync(step.Offset, stop).ConfigureAwait(false);
            case RunnerAct.TellCaughtUp:
                _caughtUp = true;
                await _writer.CaughtUpAsync(_feed.Partition, _feed.Epoch, stop).ConfigureAwait(false);
                return new RunnerInput.CaughtUpTold();
            case RunnerAct.Pause when _retried is { } retried:
                return await retried.WaitAsync(step.Pause, stop).ConfigureAwait(false)
                    ? new RunnerInput.Resumed(Skip: true)
                    : new RunnerInput.Paused();
            case RunnerAct.Pause:
                await _context.Scheduler.DelayAsync(step.Pause, _context.Time, stop).ConfigureAwait(false);
                return new RunnerInput.Paused();
            default:
                return await ParkAsync(stop).ConfigureAwait(false);
        }
    }

    private async ValueTask<RunnerInput> ParkAsync(CancellationToken stop)
    {
        if (Guard is not null && !await Guard.WaitAsync(_resumed.WaitAsync, stop).ConfigureAwait(false))
        {
            lock (_lock)
            {
                if (_parked is not null)
                    Resume(null);
            }
        }
        return new RunnerInput.Resumed(await _resumed.WaitAsync(stop).ConfigureAwait(false));
    }

    private ValueTask<JournalOffset> StartAsync(CancellationToken stop) => _writer is ISideEffectWriter effects
        ? _window?.StartAsync(stop) ?? effects.StartAsync(_feed, stop)
        : _writer.StartAsync(_feed.Partition, _feed.Epoch, stop);

    private async ValueTask<RunnerInput> ReadAsync(JournalOffset from, CancellationToken stop)
    {
        if (Guard is not null && _feed.Head <= from)
        {
            return await Guard.WaitAsync(async token => _read = await FetchAsync(from, _machine.Skips, token).ConfigureAwait(false), stop)
                .ConfigureAwait(false)
                ? new RunnerInput.BatchRead(_read.Next, _read.Head, _read.Poison)
                : new RunnerInput.Paused();
        }
        var pace = PaceNow;
        var read = pace is not null && _feed.Head > from
            ? await pace.RunAsync(() => FetchAsync(from, _machine.Skips, stop), stop).ConfigureAwait(false)
            : await (_ahead.Take(from) ?? FetchAsync(from, _machine.Skips, stop)).ConfigureAwait(false);
        _read = read;
        // A batch after which a person wants an event skipped is decoded when its turn has come.
        if (pace is null && read.Poison is null && !_machine.SkipsAny
            && _feed.Head.Value - read.Next.Value >= _context.Options.BatchRecords)
            _ahead.Start(read.Next, FetchAsync(read.Next, static _ => false, stop));
        return new RunnerInput.BatchRead(read.Next, read.Head, read.Poison);
    }

    private async Task<DecodedBatch> FetchAsync(JournalOffset from, Func<RecordedEvent, bool> skips, CancellationToken stop)
    {
        // a catch-up may find every batch ready; it must not keep a pool thread to itself
        await _context.Scheduler.YieldAsync().ConfigureAwait(false);
        var head = _feed.Head;
        var records = PaceNow is null ? _context.Options.RecordsOf(head.Value - from.Value) : _context.Options.BatchRecords;
        if (_tail is not null && PaceNow is null && !_machine.SkipsAny
            && await _tail.ReadAsync(from, records, stop).ConfigureAwait(false) is { } shared)
        {
            shared.Events.RemoveAll(projected => !_audience.Gets(projected.Recorded));
            return shared;
        }
        var batch = _audience.Narrow(Completeness is null
            ? await _feed.ReadAsync(from, records, stop).ConfigureAwait(false)
            : await Completeness.ReadAsync(from, records, stop).ConfigureAwait(false));
        if (batch.First != from || batch.Next <= from)
            throw new InvalidOperationException(
                $"The feed of partition {_feed.Partition} was asked for {from} on and returned {batch.First} to {batch.Next}.");
        await _context.Decoder.PrepareAsync(batch.Events, stop).ConfigureAwait(false);
        return BatchDecoder.Decode(batch, head, _writer.Projection.Name, _context.Decoder, skips, StaysUndecoded);
    }

    private bool StaysUndecoded(RecordedEvent recorded)
    {
        if (!_audience.GetsUndecoded(recorded, _context.Decoder))
            return false;
        bool isFirst;
        lock (_lock)
            isFirst = _undecoded.Count < MostLoggedTypes && _undecoded.Add(recorded.Type);
        if (isFirst)
            _context.Logger.Undecoded(_writer.Projection.Label, recorded.Type, recorded.Position);
        return true;
    }

    private async ValueTask<RunnerInput> ApplyAsync(JournalOffset limit, CancellationToken stop)
    {
        var batch = new ProjectionBatch(_feed.Partition, _feed.Epoch, _applied, limit, BatchDecoder.Before(_read.Events, limit));
        if (_read.Skipped.Count > 0)
            batch = batch with { Skipped = _read.Skipped.FindAll(e => e.Position.Offset < limit) };
        if (PaceNow is { } pace)
            _applied = await pace.RunAsync(() => ApplyAsync(batch, stop), stop).ConfigureAwait(false);
        else
            _applied = await ApplyAsync(batch, stop).ConfigureAwait(false);
        return new RunnerInput.Applied();
    }

    private async Task<JournalOffset> ApplyAsync(ProjectionBatch batch, CancellationToken stop)
    {
        using var activity = _writer is ISideEffectWriter ? null : BookTelemetry.Project(_writer.Projection, batch);
        if (_window is null)
            await _writer.ApplyAsync(batch, stop).ConfigureAwait(false);
        else
            await _window.AddAsync(batch, stop).ConfigureAwait(false);
        return batch.Next;
    }

    private void Publish(RunnerStep step)
    {
        var before = _status.State;
        var status = Snapshot();
        lock (_lock)
        {
            if (IsTroubled(status.State) && !IsTroubled(before))
                Volatile.Write(ref _troubledSince, _context.Time.GetTimestamp());
            if (step.Act == RunnerAct.Park)
                _resumed = (_parked = new Promise<bool>(_context.Scheduler)).Task;
            if (_retried?.Is(status.RetryingAt) != true)
                _retried = status.RetryingAt is { } recorded ? new FailingEvent(recorded, _context.Scheduler, _context.Time) : null;
            Volatile.Write(ref _status, status);
            ReleaseWaiters();
        }
        if (before != status.State || step.Act == RunnerAct.Pause)
            _context.Logger.StateChanged(
                status.Projection.Label, status.Partition, status.State, status.Checkpoint, status.Error,
                ExceptionText.Readable(_machine.Error));
    }

    /// <summary>Completes the waits that progress has passed, and fails the others if it cannot move by itself.</summary>
    private void ReleaseWaiters()
    {
        lock (_lock)
        {
            var checkpoint = _window?.Checkpoint ?? _status.Checkpoint;
            var isHalted = _status.State == ProjectionState.Stopped || (_parked is not null && checkpoint >= _status.Checkpoint);
            var cause = _window?.HaltedBy;
            if (!isHalted || checkpoint <= _feed.Head) // a checkpoint beyond the head counts records that the journal has lost
                _waiters.Pass(checkpoint);
            if (isHalted || cause is not null)
                _waiters.Halt(Halted(_window?.Show(_status) ?? _status, cause ?? _machine.Error));
        }
    }

    private void End()
    {
        lock (_lock)
        {
            (_parked, _retried) = (null, null);
            if (_machine.State != ProjectionState.Stopped)
                Volatile.Write(ref _status,
                    _status with
                    {
                        State = ProjectionState.Stopped, Error = "the host was stopped", Code = ErrorCode.Closed, RetryingAt = null,
                    });
            ReleaseWaiters();
        }
    }

    private ProjectionStatus Snapshot() => new()
    {
        Projection = _writer.Projection,
        Partition = _feed.Partition,
        Epoch = _feed.Epoch,
        State = _machine.State,
        Checkpoint = _machine.Checkpoint,
        Head = _feed.Head,
        Error = _machine.Error is { } error
            ? _context.Decoder.Redact(_machine.ParkedAt ?? _machine.RetryingAt, ExceptionText.Of(error))
            : null,
        Code = (_machine.Error as DaybookException)?.Code,
        ParkedAt = _machine.ParkedAt,
        RetryingAt = _machine.RetryingAt,
        FailedAttempts = _machine.FailedAttempts,
        Skipped = _machine.Skipped,
    };

    private static bool IsTroubled(ProjectionState state) => state is ProjectionState.Starting or ProjectionState.Retrying;
}
