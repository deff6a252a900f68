using System.Runtime.InteropServices;
using Daybook.Scheduling;

namespace Daybook.Orleans.Partitions;

/// <summary>Sends together what comes together, in its order: everything that is there once the scheduler has no other work.</summary>
/// <param name="send">Sends one-way. What is lost is sent again by whoever misses an answer.</param>
/// <param name="bytesOf">The size of an item.</param>
/// <param name="scheduler">Runs the sending.</param>
internal sealed class Outbox<T>(Func<T[], Task> send, Func<T, int> bytesOf, Scheduler scheduler) : IThreadPoolWorkItem
{
    /// <summary>Orleans drops a call of more than 100 MiB, with everything in it. An item above this limit travels alone.</summary>
    public const int MostBytes = 16 * 1024 * 1024;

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
        var rest = CollectionsMarshal.AsSpan(all);
        while (!rest.IsEmpty)
        {
            var count = CountThatFits(rest);
            _ = SendAsync(rest[..count].ToArray());
            rest = rest[count..];
        }
        lock (_lock)
        {
            _isSending = _waiting.Count > 0;
            if (!_isSending)
                return;
        }
        scheduler.QueueWhenIdle(this);
    }

    /// <summary>How many of the first items go into one call; at least one.</summary>
    private int CountThatFits(ReadOnlySpan<T> items)
    {
        var (most, bytes) = (Math.Min(items.Length, Most), 0L);
        for (var i = 0; i < most; i++)
        {
            bytes += bytesOf(items[i]);
            if (bytes > MostBytes)
                return Math.Max(i, 1);
        }
        return most;
    }

    private async Task SendAsync(T[] items) => await send(items).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
