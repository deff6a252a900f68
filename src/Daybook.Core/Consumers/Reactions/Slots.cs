using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>Limits the calls of a reaction that are in flight on a partition, and allows one for each stream. First come, first
/// served.</summary>
internal sealed class Slots(int count, Scheduler scheduler)
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _streams = new(StringComparer.Ordinal);
    private readonly AsyncLock _places = new(scheduler, count);
    private readonly Signal _streamLeft = new(scheduler);

    /// <summary>Waits for a slot. Dispose of the result to free it.</summary>
    public async ValueTask<Slot> TakeAsync(string[] streams, CancellationToken cancellationToken)
    {
        // Only the replay of a dead letter can meet another call for its streams.
        await _streamLeft.WaitForAsync(() => TryEnter(streams), cancellationToken).ConfigureAwait(false);
        try
        {
            return new Slot(this, streams, await _places.EnterAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (OperationCanceledException)
        {
            Leave(streams);
            throw;
        }
    }

    private bool TryEnter(string[] streams)
    {
        lock (_lock)
        {
            if (_streams.Overlaps(streams))
                return false;
            _streams.UnionWith(streams);
            return true;
        }
    }

    private void Leave(string[] streams)
    {
        lock (_lock)
            _streams.ExceptWith(streams);
        _streamLeft.Raise();
    }

    internal readonly struct Slot(Slots slots, string[] streams, IDisposable place) : IDisposable
    {
        public void Dispose()
        {
            place.Dispose();
            slots.Leave(streams);
        }
    }
}
