using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Times the reads and writes of a runner that has caught up. While the journals are busy, it reads once per tick. It passes over batches
/// that change nothing, and stores their checkpoint with the next one that does, or at the next flush. A waiting caller ends both delays,
/// but a query only the first.
/// </summary>
internal sealed class RoundMember(WriteRounds rounds, BatchSource source, IGroupedWriter writer) : IDisposable
{
    /// <summary>A runner without records reads after this many ticks anyway, to learn whether its feed has ended.</summary>
    private const int MostTicks = 4;

    private const int MostEmptyReads = 2;

    private readonly Scheduler _scheduler = source.Setup.Context.Scheduler;
    private readonly Signal _woken = new(source.Setup.Context.Scheduler);
    private CancellationTokenSource? _waiting;
    private DocumentCache? _documents;
    private volatile bool _wasWaitedFor;
    private volatile bool _isReading;
    private volatile bool _isEntering;
    private long _tick;
    private long _flush;
    private long _called;
    private long _answered;

    /// <summary>The same for all partitions of a build.</summary>
    public IGroupedWriter Writer => writer;

    /// <summary>Whether it has records that are in no round yet, and is free to read them.</summary>
    public bool HasUnread => _isEntering || (_isReading && source.HasBatch);

    /// <summary>Whether a caller is waiting for the runner.</summary>
    public bool IsWanted => source.Status.IsWaitedFor;

    /// <summary>Whether it is about to bring a batch, or to find that it has none.</summary>
    public bool IsExpected =>
        _isEntering || (_isReading && (IsFlushDue || (rounds.Reads.HasTicked(Volatile.Read(ref _tick)) && source.HasBatch)));

    private bool IsFlushDue => Volatile.Read(ref _flush) is > 0 and var flush && rounds.Flushes.HasTicked(flush);

    private bool IsUrgent => IsFlushDue || IsWanted;

    private bool MustRead => IsUrgent || !HasAnswered(Volatile.Read(ref _called));

    /// <summary>Readers are switched to another build only when its stored checkpoints are level, so those must not lag.</summary>
    private bool MustStore => IsFlushDue || source.Status.NeedsStore || source.Setup.Build is not { IsCurrent: true, Pace: null };

    /// <returns>Null for a runner that writes each batch at once.</returns>
    public static RoundMember? Of(BatchSource source)
    {
        if (source.Setup is not { Context.Rounds: { } rounds, Writer: IGroupedWriter writer, Build: { Feed: null, IsStandIn: false } })
            return null;
        var member = new RoundMember(rounds, source, writer);
        source.Status.WaitBegun = member.NoteWait;
        rounds.Add(member);
        return member;
    }

    /// <summary>Reads until there is something to write.</summary>
    public async ValueTask<RunnerInput> ReadAsync(CancellationToken stop)
    {
        _isReading = true;
        var emptyReads = 0;
        for (RunnerInput.BatchRead? passed = null; ;)
        {
            await PauseAsync(stop).ConfigureAwait(false);
            var input = passed is null
                ? await source.ReadAsync(stop, stop).ConfigureAwait(false)
                : await ReadUnlessDueAsync(stop).ConfigureAwait(false) ?? passed;
            if (input is not RunnerInput.BatchRead read)
                return input;
            foreach (var partition in source.Partitions)
                rounds.Load.Count(partition, (passed?.Next ?? source.Setup.Machine.Checkpoint)[partition], read.Next[partition]);
            // The journals of one commit advance one after the other, so the events that a caller waits for may be in the next read.
            var mustStore = MustStore && !(source.Passable is [] && source.HasBatch && ++emptyReads <= MostEmptyReads);
            if (ReferenceEquals(read, passed) || mustStore || read.Poison is not null || !await ChangesNothingAsync().ConfigureAwait(false))
                return read;
            if (passed is null)
                Volatile.Write(ref _flush, rounds.Flushes.Request());
            (passed, source.Status.Passed) = (read, read.Next);
            source.PassOver();
            Answer();
            source.Status.Report?.Passed(read.Next.Sum);
            rounds.Changed();
        }
    }

    /// <summary>Writes a batch with the others of its round.</summary>
    public ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken stop) =>
        ApplyAsync(batch, gathered => writer.ApplyAsync(batch, gathered, stop), stop);

    /// <summary>The same for a batch of all partitions, which has no branch for the round to wait for.</summary>
    public ValueTask ApplyAsync(AtomicBatch batch, CancellationToken stop)
    {
        if (_wasWaitedFor)
            _documents ??= source.Setup.Context.Documents.Add();
        return ApplyAsync(
            batch.Checkpoints[0],
            gathered => ((IAtomicWriter)writer).ApplyAsync(batch with { Gathered = gathered, Documents = _documents }, stop), stop);
    }

    private ValueTask ApplyAsync(ProjectionBatch batch, Func<Task, ValueTask> write, CancellationToken stop)
    {
        _isEntering = true;
        try
        {
            return write(rounds.EnterAsync(this, batch, stop));
        }
        finally
        {
            Withdraw();
        }
    }

    /// <summary>No round needs to wait for it until it reads again.</summary>
    public void Withdraw()
    {
        (_isReading, _isEntering) = (false, false);
        Volatile.Write(ref _flush, 0);
        Answer();
        rounds.Changed();
    }

    /// <summary>Makes it check whether it may still delay its read or write.</summary>
    public void Wake()
    {
        _woken.Raise();
        rounds.Changed();
        InterruptIfDue();
    }

    /// <summary>Ends its pause, so that it reads once for a round.</summary>
    public void Call(long round)
    {
        if (Interlocked.Exchange(ref _called, round) != round)
            _woken.Raise();
    }

    /// <summary>Whether it has finished a read since a round called it.</summary>
    public bool HasAnswered(long round) => Volatile.Read(ref _answered) >= round;

    public void Dispose()
    {
        rounds.Remove(this);
        if (_documents is not null)
            source.Setup.Context.Documents.Remove(_documents);
    }

    private void NoteWait()
    {
        _wasWaitedFor = true;
        rounds.NoteWait();
        Wake();
    }

    private void Answer() => Volatile.Write(ref _answered, Volatile.Read(ref _called));

    private async ValueTask PauseAsync(CancellationToken stop)
    {
        for (var ticks = 0; ticks < MostTicks && rounds.Load.IsBusy && !MustRead; ticks++)
        {
            if (source.Behind >= (ticks == 0 && !source.WasCut ? source.Setup.Context.Options.BatchRecords : 1))
                break;
            var tick = rounds.Reads.Request();
            Volatile.Write(ref _tick, tick);
            rounds.Changed();
            await _woken.WaitForAsync(() => rounds.Reads.HasTicked(tick) || MustRead, stop).ConfigureAwait(false);
        }
        if (IsWanted)
            await rounds.GatherAsync().WaitAsync(stop).ConfigureAwait(false);
        Volatile.Write(ref _tick, 0);
    }

    /// <returns>Null if the checkpoint must be stored before further records come.</returns>
    private async ValueTask<RunnerInput?> ReadUnlessDueAsync(CancellationToken stop)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Interlocked.Exchange(ref _waiting, waiting);
        InterruptIfDue();
        try
        {
            return await source.ReadAsync(waiting.Token, stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (waiting.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            Volatile.Write(ref _waiting, null);
        }
    }

    private void InterruptIfDue()
    {
        if (Volatile.Read(ref _waiting) is { } waiting && MustStore && !source.HasBatch)
            _scheduler.Interrupt(waiting);
    }

    private async ValueTask<bool> ChangesNothingAsync()
    {
        try
        {
            var ignoresAll = false;
            await ConsumerThreads.CallAsync(_scheduler, () =>
            {
                ignoresAll = source.Passable?.All(writer.Ignores) == true;
                return default;
            }).ConfigureAwait(false);
            return ignoresAll;
        }
        catch (Exception)
        {
            return false; // the write meets the same failure, and finds the event at fault
        }
    }
}
