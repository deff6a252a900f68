using System.Diagnostics.CodeAnalysis;

namespace Daybook.Core.Partition;

/// <summary>
/// The appends that a partition's ledger has not settled, oldest first, and how long it has gone without progress (invariant J9). Only the
/// oldest gives the owner a turn, since a ledger settles its appends in order and many together.
/// </summary>
/// <param name="time">Measures the waits.</param>
/// <param name="settled">Called when the oldest append has succeeded or failed; not again before <see cref="Await"/>.</param>
internal sealed class AppendsInFlight(TimeProvider time, Action settled)
{
    private readonly Queue<Task<EntryId>> _appends = [];
    private long _since;

    public TimeSpan Waiting => Volatile.Read(ref _since) is var since and not 0 ? time.GetElapsedTime(since) : TimeSpan.Zero;

    public void Add(Task<EntryId> append)
    {
        _appends.Enqueue(append);
        if (_appends.Count == 1)
            Await();
    }

    /// <summary>Takes the oldest append if it has succeeded or failed.</summary>
    public bool TryTake([NotNullWhen(true)] out Task<EntryId>? append)
    {
        if (!_appends.TryPeek(out append) || !append.IsCompleted)
            return false;
        _appends.Dequeue();
        return true;
    }

    /// <summary>Waits for the oldest append, after <see cref="TryTake"/> has found nothing more.</summary>
    public void Await()
    {
        var isWaiting = _appends.TryPeek(out var oldest);
        Volatile.Write(ref _since, isWaiting ? time.GetTimestamp() : 0);
        if (!isWaiting)
            return;
        if (oldest!.IsCompleted)
            settled();
        else
            oldest.GetAwaiter().UnsafeOnCompleted(settled);
    }
}
