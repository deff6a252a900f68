using Daybook.Core.Log;
using Daybook.Jobs;

namespace Daybook.Core.Consumers;

/// <summary>Finds out whether a held partition that offers nothing may still bring an event before that of another. Thread-safe.</summary>
internal sealed class PartitionTurn(SubscriptionContext context, HeldPartition held)
{
    private readonly Lock _lock = new();
    private readonly BoundRequest _request = context.Reader.NewBounds();
    private SequenceBound _bound;
    private SequenceNumber _wanted;

    /// <summary>Runs <see cref="RequestAsync"/>.</summary>
    public Job? Job { get; set; }

    /// <summary>Whether all its events up to a place are known to be done.</summary>
    public bool IsPast(SequenceNumber place)
    {
        lock (_lock)
            return _bound.Clears(held.Place.Next) >= place;
    }

    /// <summary>Asks for a bound, and wakes the handover when it has arrived.</summary>
    public void Want(SequenceNumber place)
    {
        lock (_lock)
        {
            if (place <= _wanted || place <= _bound.Through)
                return;
            _wanted = place;
        }
        Job!.Wake();
    }

    /// <summary>Records without numbers get no bound. They wait only for what the journal had at the start.</summary>
    public async Task RequestAsync(CancellationToken cancellationToken)
    {
        SequenceNumber wanted;
        lock (_lock)
        {
            if ((wanted = _wanted) <= _bound.Through)
                return;
        }
        var bound = wanted.IsStored
            ? await _request(held.Partition, wanted, cancellationToken).ConfigureAwait(false)
            : new(await context.Reader.EndOfAsync(held.Partition, cancellationToken).ConfigureAwait(false), SequenceNumber.EndOf(0));
        lock (_lock)
            _bound = bound;
        context.Handover.Wake();
    }
}
