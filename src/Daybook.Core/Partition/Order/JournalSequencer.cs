using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>Numbers the entries of one ownership, and tells readers which numbers its journal will not get any more.</summary>
internal sealed class JournalSequencer(BookSequencer book, Journal journal, PartitionFeed feed, Scheduler scheduler)
{
    private readonly Lock _lock = new();
    private readonly JournalCeiling _ceiling = new(book.Ceilings, journal, feed.Partition, scheduler);
    private readonly Queue<(JournalOffset First, SequenceNumber Number)> _inFlight = [];
    private SequenceNumber _last;

    /// <summary>Numbers a sealed entry, and hands it to the ledger.</summary>
    public Task<EntryId> AppendAsync(Batch batch)
    {
        if (!book.Clock.IsSole || !journal.OrdersAcrossLedgers)
            return NumberAndAppendAsync(batch);
        lock (book.Appending)
            return NumberAndAppendAsync(batch);
    }

    /// <summary>Waits until all records up to a number are durable, and no later owner can add one.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the ownership has ended.</exception>
    public async ValueTask<SequenceBound> BoundAsync(SequenceNumber wanted, CancellationToken cancellationToken)
    {
        book.Clock.Observe(wanted);
        if (book.Clock.Now < wanted)
            throw new DaybookException(ErrorCode.NotOwner, $"The book has a later owner than this one of partition {feed.Partition}.");
        if (!IsReserved(wanted))
            await ReserveAsync(wanted).WaitAsync(cancellationToken).ConfigureAwait(false);
        while (feed.Stopped is null)
        {
            var bound = BoundNow();
            if (bound.Through >= wanted)
                return bound;
            if (!book.Clock.IsSole) // a sole owner's deferred entries have left with the one that the reader has seen
                journal.Deferring?.Flush();
            await feed.WaitForRecordAsync(bound.End, cancellationToken).ConfigureAwait(false);
        }
        throw feed.Stopped;
    }

    /// <summary>What can be promised without waiting for an append or a new ceiling.</summary>
    public SequenceBound BoundNow()
    {
        lock (_lock)
        {
            var head = DropDurable();
            var durable = _inFlight.TryPeek(out var oldest) ? oldest.Number.Plus(-1) : book.Clock.Now;
            return new(head, SequenceNumber.Min(_ceiling.Number, durable));
        }
    }

    public bool IsReserved(SequenceNumber number) => _ceiling.Number >= number;

    /// <summary>Stores a ceiling above a number that the clock has reached. An owner that was replaced fails here.</summary>
    public async Task ReserveAsync(SequenceNumber number)
    {
        try
        {
            await _ceiling.RaiseAsync(number, () => !feed.IsStopped).ConfigureAwait(false);
        }
        catch (DaybookException e) when (!e.IsTransient)
        {
            throw new DaybookException(ErrorCode.NotOwner, $"This owner of partition {feed.Partition} cannot continue: {e.Message}", e);
        }
    }

    private Task<EntryId> NumberAndAppendAsync(Batch batch)
    {
        var entry = batch.Entry;
        lock (_lock)
        {
            DropDurable();
            var number = book.Clock.Next();
            Invariant.Holds(number > _last, "the sequence numbers of a journal rise (invariant J1)");
            _last = number;
            journal.LastNumber = number;
            _inFlight.Enqueue((entry.First, number));
        }
        entry.Number(journal.Epoch, new NumberRun(0, journal.LastNumber));
        return batch.IsDeferred && journal.Deferring is { } deferring
            ? deferring.AppendDeferredAsync(entry.Bytes)
            : journal.AppendAsync(entry.Bytes);
    }

    /// <returns>The offset after the durable records.</returns>
    private JournalOffset DropDurable()
    {
        var head = feed.Head;
        while (_inFlight.TryPeek(out var oldest) && oldest.First < head)
            _inFlight.Dequeue();
        return head;
    }
}
