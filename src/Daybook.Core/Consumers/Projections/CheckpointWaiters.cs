using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>The waits for a projection to pass an offset. Safe for many threads.</summary>
internal sealed class CheckpointWaiters(Scheduler scheduler)
{
    private readonly Lock _lock = new();
    private readonly PriorityQueue<Promise<bool>, long> _waiting = new();
    private JournalOffset _passed;
    private DaybookException? _halted;

    /// <summary>Whether there is a wait that has not been passed, even if its caller has given up.</summary>
    internal bool Any
    {
        get
        {
            lock (_lock)
                return _waiting.Count > 0;
        }
    }

    /// <summary>Completes when the record at the offset has been applied; fails when it cannot be for now.</summary>
    internal Task WaitAsync(JournalOffset offset, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (offset < _passed)
                return Task.CompletedTask;
            if (_halted is not null)
                return Task.FromException(_halted);
            var waiter = new Promise<bool>(scheduler);
            _waiting.Enqueue(waiter, offset.Value);
            return PassedAsync(waiter, cancellationToken);
        }
    }

    /// <summary>Completes every wait for an offset before the checkpoint.</summary>
    internal void Pass(JournalOffset checkpoint)
    {
        lock (_lock)
        {
            (_passed, _halted) = (checkpoint, null);
            while (_waiting.TryPeek(out var waiter, out var offset) && offset < checkpoint.Value)
            {
                _waiting.Dequeue();
                waiter.TrySetResult(true);
            }
        }
    }

    /// <summary>Fails every wait, and later ones, until the next <see cref="Pass"/>.</summary>
    internal void Halt(DaybookException error)
    {
        lock (_lock)
        {
            _halted = error;
            while (_waiting.TryDequeue(out var waiter, out _))
                waiter.TrySetException(error);
        }
    }

    /// <summary>A job that waits here is not stuck: the consumer reports that itself.</summary>
    private async Task PassedAsync(Promise<bool> waiter, CancellationToken cancellationToken)
    {
        using var unwatched = Job.SuspendWatch();
        try
        {
            await waiter.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            lock (_lock)
            {
                if (_waiting.Count > 1) // replies that time out must not pile up behind a stuck projection
                    _waiting.Remove(waiter, out _, out _);
            }
            throw;
        }
    }
}
