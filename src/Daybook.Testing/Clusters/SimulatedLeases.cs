using Daybook.Coordination;
using Daybook.Scheduling;

namespace Daybook.Testing.Clusters;

/// <summary>The leases of a simulation: who holds each and who waits for it.</summary>
internal sealed class SimulatedLeases(ClusterBug bug)
{
    private readonly SortedDictionary<string, Queue> _queues = new(StringComparer.Ordinal);

    /// <summary>A lease is made revocable when it is granted, because its process may have crashed by then.</summary>
    public async ValueTask<ILease> AcquireAsync(
        SimulatedSession session, string name, Func<SimulatedLease, SimulatedReadLease>? makeRevocable, CancellationToken cancellationToken)
    {
        if (!_queues.TryGetValue(name, out var queue))
            _queues.Add(name, queue = new Queue());
        if (bug == ClusterBug.TrustedDirectory)
            return new SimulatedLease(session, name, queue.Epoch = queue.Epoch.Next, this);
        var waiter = new Waiter(session, new Promise<ILease>(session.Process), makeRevocable);
        queue.Waiting.Add(waiter);
        Grant(name, queue);
        using var cancelling = cancellationToken.UnsafeRegister(_ =>
        {
            if (queue.Waiting.Remove(waiter))
                waiter.Turn.TrySetException(new OperationCanceledException(cancellationToken));
        }, null);
        return await waiter.Turn.Task.ConfigureAwait(false);
    }

    /// <summary>Null if the lease is free.</summary>
    public SimulatedLease? HolderOf(string name) => _queues.GetValueOrDefault(name)?.Holder;

    public void Release(SimulatedLease lease)
    {
        lease.Session.Remove(lease);
        var queue = _queues[lease.Name];
        if (queue.Holder != lease)
            return;
        queue.Holder = null;
        Grant(lease.Name, queue);
    }

    /// <summary>Takes from expired sessions what they hold and wait for.</summary>
    public void Expire()
    {
        foreach (var (name, queue) in _queues)
        {
            foreach (var waiter in queue.Waiting.FindAll(waiter => waiter.Session.HasExpired))
            {
                queue.Waiting.Remove(waiter);
                waiter.Turn.TrySetException(
                    new DaybookException(ErrorCode.Unavailable, $"The session that waited for the lease '{name}' has expired."));
            }
            if (queue.Holder is not { Session.HasExpired: true } holder)
                continue;
            queue.Holder = null;
            holder.Session.Lose(holder);
            Grant(name, queue);
        }
    }

    private void Grant(string name, Queue queue)
    {
        if (queue.Holder is not null || queue.Waiting.Count == 0)
            return;
        var next = queue.Waiting[0];
        queue.Waiting.RemoveAt(0);
        queue.Holder = new SimulatedLease(next.Session, name, queue.Epoch = bug == ClusterBug.ReusedEpoch ? new Epoch(1) : queue.Epoch.Next,
            this);
        next.Session.Add(queue.Holder);
        queue.Holder.Revocable = next.MakeRevocable?.Invoke(queue.Holder);
        next.Turn.TrySetResult(queue.Holder.Revocable ?? (ILease)queue.Holder);
    }

    private sealed class Queue
    {
        public List<Waiter> Waiting { get; } = [];

        public SimulatedLease? Holder { get; set; }

        public Epoch Epoch { get; set; }
    }

    private sealed record Waiter(SimulatedSession Session, Promise<ILease> Turn, Func<SimulatedLease, SimulatedReadLease>? MakeRevocable);
}
