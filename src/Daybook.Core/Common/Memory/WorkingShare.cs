using Daybook.Scheduling;

namespace Daybook;

/// <summary>
/// The part of the budget that is granted to batches, buffers and queues. Requests wait in order. Two rules overdraw the share, so that no
/// wait depends on anybody's progress: a holder that holds nothing does not wait, and no request stays first in the queue for longer than
/// <see cref="Patience"/>. Safe for many threads.
/// </summary>
internal sealed class WorkingShare(long size, Scheduler scheduler, TimeProvider time)
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly List<Request> _queue = [];
    private long _used;

    public long Size => size;

    private long Free => size - _used;

    public MemoryUse UseOf(MemoryHolder holder)
    {
        lock (_lock)
            return new(holder.Name, holder.Bytes, 0, holder.Waiting);
    }

    /// <summary>The size that a grant would have now.</summary>
    public long Offer(long least, long wanted)
    {
        lock (_lock)
            return Math.Max(least, Math.Min(wanted, Free / 2));
    }

    public MemoryGrant Take(MemoryHolder holder, long least, long wanted)
    {
        lock (_lock)
            return Grant(holder, least, wanted);
    }

    public MemoryGrant? TryTake(MemoryHolder holder, long least, long wanted)
    {
        lock (_lock)
            return CanSpare(least) ? Grant(holder, least, wanted) : null;
    }

    public async ValueTask<MemoryGrant> TakeAsync(
        MemoryHolder holder, long least, long wanted, long overdue, CancellationToken cancellationToken)
    {
        Request request;
        lock (_lock)
        {
            if (holder.Bytes == 0 || (_queue.Count == 0 && least <= Free))
                return Grant(holder, least, wanted);
            _queue.Add(request = new Request(holder, least, wanted, scheduler) { Overdue = overdue });
            holder.Waiting++;
            Advance();
        }
        using var cancelling = cancellationToken.UnsafeRegister(
            (state, token) => EndWait((Request)state!, new OperationCanceledException(token)), request);
        return await request.Task.ConfigureAwait(false);
    }

    public void Resize(MemoryGrant grant, long bytes, bool dispose)
    {
        lock (_lock)
        {
            if (grant.IsDisposed)
                return;
            grant.IsDisposed = dispose;
            Set(grant, bytes);
            for (var i = 0; grant.Holder is { Bytes: 0, Waiting: > 0 } && i < _queue.Count; i++)
            {
                if (_queue[i].Holder == grant.Holder)
                    Settle(_queue[i], null);
            }
            Advance();
        }
    }

    public bool TryResize(MemoryGrant grant, long bytes)
    {
        lock (_lock)
        {
            if (grant.IsDisposed || (bytes > grant.Bytes && !CanSpare(bytes - grant.Bytes)))
                return false;
            Resize(grant, bytes, dispose: false);
            return true;
        }
    }

    /// <summary>Optional work leaves a quarter of the share to work that cannot do without.</summary>
    private bool CanSpare(long bytes) => _queue.Count == 0 && bytes <= Free - (size / 4);

    private MemoryGrant Grant(MemoryHolder holder, long least, long wanted)
    {
        var grant = new MemoryGrant(holder);
        Set(grant, Offer(least, wanted));
        return grant;
    }

    private void Set(MemoryGrant grant, long bytes)
    {
        _used += bytes - grant.Bytes;
        grant.Holder.Bytes += bytes - grant.Bytes;
        grant.Bytes = bytes;
    }

    private void Advance()
    {
        while (_queue.Count > 0 && _queue[0].Least <= Free)
            Settle(_queue[0], null);
        if (_queue is [{ Deadline: null } first, ..])
            first.Deadline = time.CreateTimer(state => EndWait((Request)state!, null), first, Patience, Timeout.InfiniteTimeSpan);
    }

    private void EndWait(Request request, Exception? error)
    {
        lock (_lock)
        {
            request.Least = request.Overdue;
            Settle(request, error);
            Advance();
        }
    }

    private void Settle(Request request, Exception? error)
    {
        if (!_queue.Remove(request))
            return;
        request.Holder.Waiting--;
        request.Deadline?.Dispose();
        if (error is null)
            request.TrySetResult(Grant(request.Holder, request.Least, request.Wanted));
        else
            request.TrySetException(error);
    }

    private sealed class Request(MemoryHolder holder, long least, long wanted, Scheduler scheduler) : Promise<MemoryGrant>(scheduler)
    {
        public MemoryHolder Holder => holder;

        public long Least { get; set; } = least;

        public long Overdue { get; init; }

        public long Wanted => wanted;

        public ITimer? Deadline { get; set; }
    }
}
