using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// Delivers the events of a partition to a reaction. Each event that is ready has a task, which holds no slot while it waits for a retry
/// or an operator. Progress is the low watermark. With a concurrency of 1 the window holds one event, and takes the next record only when
/// the sink has the last.
/// </summary>
internal sealed class ReactionWindow(EffectRun run, Deliverer deliverer, int concurrency) : PartitionEffect
{
    /// <summary>The most events that wait. At this limit the runner stops reading until one finishes.</summary>
    public const int Limit = 10_000;

    /// <summary>The same for their stored size.</summary>
    public const int ByteLimit = 32 << 20;

    /// <summary>The account is updated in steps of this size, not for every event.</summary>
    private const long CountedBytes = 32 << 10;

    private readonly Lock _lock = new();
    private readonly WaitingEvents _waiting = new();
    private readonly MemoryGrant _grant = run.Context.Memory.Holder("reaction-queues").Take(0, 0);
    private int _running;

    public override string? Remark => IsFull ? $"No more events are read while {_waiting.Count} are waiting." : null;

    private bool IsLarge => _grant.Bytes > ReadLimit.LeastBytes;

    /// <summary>All windows share a third of the working share. Each can fill its slots, whatever the others hold.</summary>
    private bool IsShort => IsLarge && _waiting.Count > concurrency && _grant.Holder.Bytes > _grant.Holder.Share.Size / 3;

    private bool IsFull
    {
        get
        {
            lock (_lock)
                return IsShort || _waiting.Count >= Limit || _waiting.Bytes >= ByteLimit;
        }
    }

    /// <summary>Events that are in the window stay there when the runner starts again.</summary>
    public override async ValueTask<JournalOffset> ResumeAsync(CancellationToken cancellationToken)
    {
        await deliverer.PrepareAsync(cancellationToken).ConfigureAwait(false);
        var next = run.Progress.Furthest;
        lock (_lock)
            next = _waiting.Unread > next ? _waiting.Unread : next;
        NoteUnread(next);
        return next;
    }

    /// <summary>Returns when all events are in the window, and there is room for another.</summary>
    public override async ValueTask TakeAsync(ProjectionBatch batch, CancellationToken cancellationToken)
    {
        run.Failures.Clear(ActiveFailures.Runner, batch.Next); // reading works, however long the deliveries take
        var mayBeFull = true;
        foreach (var projected in batch.Events)
        {
            if (mayBeFull)
                await WaitForRoomAsync(projected.Recorded.Position.Offset, cancellationToken).ConfigureAwait(false);
            mayBeFull = await deliverer.MayConcernAsync(projected).ConfigureAwait(false);
            if (mayBeFull)
                Add(projected);
        }
        await WaitForRoomAsync(batch.Next, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="Deliverer.MayConcernAsync"/>
    public ValueTask<bool> MayConcernAsync(ProjectedEvent projected) => deliverer.MayConcernAsync(projected);

    /// <summary>Delivers an event of a record that was not taken yet, without moving the progress. The window must be empty.</summary>
    public async ValueTask DeliverAheadAsync(ProjectedEvent projected)
    {
        await run.Context.Scheduler.YieldAsync().ConfigureAwait(false);
        run.Stopping.ThrowIfCancellationRequested();
        run.Ending.ThrowIfCancellationRequested();
        run.Progress.NoteEffect(projected.Recorded.Position.Offset);
        try
        {
            await deliverer.DeliverAsync(projected, hasWaited: true).ConfigureAwait(false);
        }
        catch (Exception) when (run.Ending.IsCancellationRequested)
        {
            throw new OperationCanceledException(run.Ending);
        }
        run.Job.Progress.Heartbeat();
    }

    public override async ValueTask DisposeAsync()
    {
        await run.WaitForAsync(() => Volatile.Read(ref _running) == 0, CancellationToken.None).ConfigureAwait(false);
        _grant.Dispose();
        await deliverer.DisposeAsync().ConfigureAwait(false);
    }

    private async ValueTask WaitForRoomAsync(JournalOffset unread, CancellationToken cancellationToken)
    {
        NoteUnread(unread);
        var shared = IsLarge ? _grant.Holder : null; // if all its own events are behind a parked one, only other windows can make room
        shared?.Changed += run.Wake;
        try
        {
            await run.WaitForAsync(HasRoom, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            shared?.Changed -= run.Wake;
        }
        run.Stopping.ThrowIfCancellationRequested();
        cancellationToken.ThrowIfCancellationRequested();
    }

    private void NoteUnread(JournalOffset unread)
    {
        JournalOffset watermark;
        lock (_lock)
        {
            _waiting.Unread = unread;
            watermark = _waiting.Watermark;
        }
        Pass(watermark);
    }

    /// <summary>While enough events can use the slots, reading ahead would only take memory.</summary>
    private bool HasRoom() => !run.Progress.IsFailing && (concurrency == 1
        ? Volatile.Read(ref _running) == 0 && !run.Progress.HasUnstoredEffects
        : !IsFull && Volatile.Read(ref _running) - run.Failures.Count < 2 * concurrency);

    private void Add(ProjectedEvent projected)
    {
        run.Progress.NoteEffect(projected.Recorded.Position.Offset);
        WaitingEvents.Entry? ready;
        lock (_lock)
        {
            ready = _waiting.Add(concurrency == 1 ? projected : Detached(projected));
            CountMemory();
        }
        if (ready is not null)
            run.Job.Attach(RunAsync(ready, hasWaited: false));
    }

    /// <summary>An event that outlasts its batch must not keep a whole entry of the journal in memory.</summary>
    private static ProjectedEvent Detached(ProjectedEvent projected)
    {
        if (projected.Recorded.Data.IsEmpty)
            return projected;
        var copy = projected.Recorded with { Data = projected.Recorded.Data.ToArray() };
        return projected with { Recorded = copy, Body = ReferenceEquals(projected.Body, projected.Recorded) ? copy : projected.Body };
    }

    private void CountMemory()
    {
        var bytes = EventWeight.Of(_waiting.Count, _waiting.Bytes) / CountedBytes * CountedBytes;
        if (bytes != _grant.Bytes)
            _grant.Resize(bytes);
    }

    private async Task RunAsync(WaitingEvents.Entry entry, bool hasWaited)
    {
        Interlocked.Increment(ref _running);
        try
        {
            await run.Context.Scheduler.YieldAsync().ConfigureAwait(false);
            await deliverer.DeliverAsync(entry.Event, hasWaited).ConfigureAwait(false);
            Finish(entry);
        }
        catch (Exception) when (run.Ending.IsCancellationRequested)
        {
            // The event stays unfinished, and the next owner delivers it again.
        }
        finally
        {
            Interlocked.Decrement(ref _running);
            run.Changed();
        }
    }

    private void Finish(WaitingEvents.Entry entry)
    {
        List<WaitingEvents.Entry> ready;
        JournalOffset watermark;
        bool wasOldest;
        lock (_lock)
        {
            (wasOldest, ready, watermark) = (entry.Node.Previous is null, _waiting.Finish(entry), _waiting.Watermark);
            CountMemory();
        }
        if (wasOldest)
            run.Job.Progress.Heartbeat(); // the checkpoint does not move within a record, which may have many events
        foreach (var next in ready)
            run.Job.Attach(RunAsync(next, hasWaited: true));
        Pass(watermark);
    }

    private void Pass(JournalOffset watermark)
    {
        run.Progress.Finish(watermark);
        deliverer.NoteProgress(watermark);
    }
}
