using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>What everything that decides in one ownership of a partition shares.</summary>
/// <param name="ownership">Who owns what.</param>
/// <param name="state">The journal, folded.</param>
/// <param name="model">Handlers, states and events.</param>
/// <param name="limits">The sizes to keep to.</param>
/// <param name="watch">Is entered before user code is called.</param>
internal sealed class PartitionContext(Ownership ownership, PartitionState state, BookModel model, PartitionLimits limits,
    HandlerWatch watch)
{
    public PartitionId Id { get; } = ownership.Id;

    public Epoch Epoch { get; } = ownership.Epoch;

    public PartitionMap Map { get; } = ownership.Map;

    public PartitionLimits Limits { get; } = limits;

    public BookModel Model { get; private set; } = model;

    /// <summary>How the book spells the keys that tags hold.</summary>
    public BookNaming Naming { get; init; } = BookNaming.Exact;

    public HandlerWatch Watch { get; } = watch;

    public PartitionState State { get; } = state;

    public StateCache Cache { get; } = new(limits.CachedStates);

    public LockTable Locks { get => field ??= new(Cache); }

    public BatchQueue Batches { get; } = new(ownership.Ledger, ownership.Next);

    /// <summary>Commands that were decided on too few aggregates, since their events belong to others too: they are decided once more. With
    /// the stream that a command holds; null for one that begins anew.</summary>
    public Queue<(WriteRequest Request, StreamHead? Held)> Again { get; } = [];

    /// <summary>Where everything goes that leaves the machine in this step.</summary>
    public PartitionOutput Output { get; set; } = new();

    /// <summary>UTC ticks of this turn: the time its events carry.</summary>
    public long Now { get; set; }

    private readonly Queue<StateLoad> _loadsToCome = [];
    private Predicate<TransactionMessage>? _sendsOnAcceptance;

    /// <summary>Whether a message between this partition and another may leave before the entry that it rests on is durable.</summary>
    public bool SharesOrder(PartitionId other) => ownership.SharesOrder(other);

    /// <summary>Goes on with another model. The states of the aggregates that it changes are loaded anew.</summary>
    public void Adopt(BookModel model)
    {
        Model = model;
        Cache.Adopt(model);
        Watch.Enter(null); // it remembers the last command, which may be the last thing that keeps a plugin in memory
        Watch.Leave();
    }

    /// <summary>Asks for a state. Its lock is held, so nothing changes it meanwhile.</summary>
    public void Load(StreamHead head, AggregateModel model)
    {
        var load = new StateLoad(head, new StreamView(head.Version, head.Last, head.Snapshot, head.SnapshotVersion, null), model);
        if (head.Hot!.ChangedIn > Batches.Durable)
            _loadsToCome.Enqueue(load);
        else
            Output.Loads.Add(load);
    }

    /// <summary>Gives a stream back and forgets it if it has no event.</summary>
    public void Leave(StreamHead head, object holder)
    {
        if (head.IsLocked)
            Locks.Release(head, holder);
        if (head.Version == 0)
            State.Streams.RemoveIfEmpty(head);
    }

    /// <summary>Raises the format of the open entry, and of later recovery points, if it has personal data outside events.</summary>
    public void MarkPersonalForms()
    {
        if (!Model.Codec.Transforms || !new SealedForms(Model.Codec.Transform).AreIn(Batches.Open.Entry.Bytes.Span))
            return;
        Batches.Open.Entry.Encoder.Require(EntryFrame.PersonalFormat);
        State.NoteFormat(EntryFrame.PersonalFormat);
    }

    /// <summary>Has the open entry written.</summary>
    public void Seal()
    {
        MarkPersonalForms();
        var batch = Batches.Seal(Epoch);
        Output.Entries.Add(batch);
        batch.Messages.RemoveAll(_sendsOnAcceptance ??= TrySendOnAcceptance);
    }

    /// <summary>The oldest entry in flight is durable: releases all that waited for it.</summary>
    public void Durable()
    {
        var batch = Batches.Complete();
        Cache.Durable = batch.Number;
        Output.Head = batch.Entry.Next;
        Output.Replies.AddRange(batch.Replies);
        Output.Lookups.AddRange(batch.Lookups);
        Output.Messages.AddRange(batch.Messages);
        Output.Messages.AddRange(batch.DurableMessages);
        while (_loadsToCome.TryPeek(out var load) && load.Head.Hot!.ChangedIn <= Batches.Durable)
            Output.Loads.Add(_loadsToCome.Dequeue());
        Batches.Recycle(batch);
    }

    /// <summary>Answers a request once everything decided so far is durable.</summary>
    public void ReplyWhenDurable(Request request, object answer)
    {
        if (Batches.Last is { } last)
            last.Replies.Add(new Reply(request, answer));
        else
            Output.Replies.Add(new Reply(request, answer));
    }

    /// <summary>Has a request answered by a command's record, once that is durable.</summary>
    public void AnswerFromRecord(Request request, Location record) =>
        (Batches.Holding(record)?.Lookups ?? Output.Lookups).Add(new RecordLookup(request, record));

    /// <summary>Sends a message once everything up to a batch is safe: accepted where the store keeps one order with the receiver's ledger,
    /// durable elsewhere.</summary>
    public void SendAfter(long batch, TransactionMessage message)
    {
        if (batch <= Batches.Durable || (batch < Batches.Open.Number && SharesOrder(message.To)))
            Output.Messages.Add(message);
        else
            Batches.At(batch).Messages.Add(message);
    }

    /// <summary>Sends a message once everything decided so far is durable.</summary>
    public void SendWhenDurable(TransactionMessage message) => (Batches.Last?.DurableMessages ?? Output.Messages).Add(message);

    /// <summary>Sends a message once everything decided so far is safe.</summary>
    public void SendAfterAll(TransactionMessage message) => SendAfter(Batches.Last?.Number ?? Batches.Durable, message);

    /// <summary>Sends a message of a sealed entry if it may leave as soon as the ledger has accepted that.</summary>
    private bool TrySendOnAcceptance(TransactionMessage message)
    {
        if (!SharesOrder(message.To))
            return false;
        Output.Messages.Add(message);
        return true;
    }
}

/// <summary>Who owns a partition, and where its journal continues.</summary>
/// <param name="Id">The partition.</param>
/// <param name="Map">Which partition holds which stream.</param>
/// <param name="Epoch">The owner's epoch.</param>
/// <param name="Ledger">The ledger it writes first.</param>
/// <param name="Next">The offset of its first record.</param>
/// <param name="SharesOrder">Whether the store keeps one order between this partition's entries and those of another, so that a message to
/// it may leave before the entry that it rests on is durable.</param>
internal readonly record struct Ownership(
    PartitionId Id, PartitionMap Map, Epoch Epoch, LedgerId Ledger, JournalOffset Next, Func<PartitionId, bool> SharesOrder);
