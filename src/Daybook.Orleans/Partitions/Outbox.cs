using Daybook.Scheduling;

namespace Daybook.Orleans.Partitions;

/// <summary>Sends together what comes together, in its order: everything that is there once the scheduler has no other work.</summary>
/// <param name="send">Sends one-way. What is lost is sent again by whoever misses an answer.</param>
/// <param name="scheduler">Runs the sending.</param>
internal sealed class Outbox<T>(Func<T[], Task> send, Scheduler scheduler) : IThreadPoolWorkItem
{
    /// <summary>A message of Orleans has a largest size, and each part may have a megabyte or more.</summary>
    private const int Most = 64;

    private readonly Lock _lock = new();
    private List<T> _waiting = [];
    private bool _isSending;

    public void Add(T item)
    {
        lock (_lock)
        {
            _waiting.Add(item);
            if (_isSending)
                return;
            _isSending = true;
        }
        scheduler.QueueWhenIdle(this);
    }

    public void Execute()
    {
        List<T> all;
        lock (_lock)
            (all, _waiting) = (_waiting, []);
        foreach (var some in all.Chunk(Most))
            _ = SendAsync(some);
        lock (_lock)
        {
            _isSending = _waiting.Count > 0;
            if (!_isSending)
                return;
        }
        scheduler.QueueWhenIdle(this);
    }

    private async Task SendAsync(T[] items) => await send(items).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
