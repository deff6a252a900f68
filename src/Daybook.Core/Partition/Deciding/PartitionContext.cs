using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>The state that the parts of a <see cref="PartitionMachine"/> share.</summary>
internal sealed class PartitionContext
{
    private readonly Ownership _ownership;

    /// <param name="ownership">Who owns what.</param>
    /// <param name="state">The journal, folded.</param>
    /// <param name="model">Handlers, states and events.</param>
    /// <param name="limits">The sizes to keep to.</param>
    /// <param name="watch">Is entered before user code is called.</param>
    public PartitionContext(Ownership ownership, PartitionState state, BookModel model, PartitionLimits limits, HandlerWatch watch)
    {
        (_ownership, State, Model, Limits, Watch) = (ownership, state, model, limits, watch);
        Cache = new StateCache(limits.CachedStates, state.Streams, limits.StatesOnProbation);
        Locks = new LockTable(Id, Cache);
        Batches = new BatchQueue(ownership.Ledger, ownership.Next);
        Outbox = new Outbox(ownership, Batches, limits);
        History = new CommandHistory(this);
        Guard = ownership.Ids is { } ids ? new IdGuard(ids, ownership.Epoch) : null;
    }

    public PartitionId Id => _ownership.Id;

    public Epoch Epoch => _ownership.Epoch;

    public PartitionMap Map => _ownership.Map;

    public PartitionLimits Limits { get; set; }

    public BookModel Model { get; private set; }

    /// <summary>How the book spells the keys that events hold.</summary>
    public BookNaming Naming { get; init; } = BookNaming.Exact;

    /// <summary>Decides which streams may be used.</summary>
    public StreamGate Gate { get; init; } = StreamGate.Open;

    public ClaimNaming Claims { get; init; } = new();

    /// <summary>The deleted aggregates of all partitions.</summary>
    public Tombstones Tombstones { get; init; } = new();

    /// <summary>Whether the journal's level allows <see cref="ResultSources"/>.</summary>
    public Func<bool> RecordsSources { get; init; } = static () => true;

    /// <summary>Null if the book sends no timers.</summary>
    public IPendingTimers? Timers { get; init; }

    public HandlerWatch Watch { get; }

    public PartitionState State { get; }

    public StateCache Cache { get; }

    public LockTable Locks { get; }

    public BatchQueue Batches { get; }

    public Outbox Outbox { get; }

    public CommandHistory History { get; }

    /// <summary>Null if the ids of other partitions do not matter.</summary>
    public IdGuard? Guard { get; }

    /// <summary>Commands that must be decided again with more streams, each with the stream that it holds; null if it starts from
    /// scratch.</summary>
    public Queue<(WriteRequest Request, StreamHead? Held)> PendingRedecisions { get; } = [];

    /// <summary>Commands that wait for a <see cref="TransformLoad"/>. They hold no lock, so a slow load delays no other command.</summary>
    public HashSet<WriteRequest> AwaitingLoad { get; } = [];

    /// <summary>UTC ticks of this turn: the time its events carry.</summary>
    public long Now { get; set; }

    /// <inheritdoc cref="Ownership.SharesOrder"/>
    public bool SharesOrder(PartitionId other) => _ownership.SharesOrder(other);

    /// <summary>Switches to another model. The states of the aggregates that it changes are loaded again.</summary>
    public void Adopt(BookModel model)
    {
        Model = model;
        Cache.Adopt(model);
        Watch.Enter(null); // it remembers the last command, which may be the last thing that keeps a plugin in memory
        Watch.Leave();
    }

    /// <summary>The head of a stream. It is unresolved if a run may have it. Pass it to <see cref="Leave"/> when done.</summary>
    public StreamHead HeadOf(StreamId stream)
    {
        var head = State.Streams.GetOrAdd(stream.Value);
        if (!head.IsResolved && !State.Heads.MayContain(head.Name))
            head.IsResolved = true;
        return head;
    }

    /// <summary>Asks for a head, and for its state if a model is given. Its lock is held, so nothing changes it meanwhile.</summary>
    public void Load(StreamHead head, AggregateModel? model) => Outbox.Load(new StateLoad(head, head.Stored, model));

    /// <summary>Takes in what was loaded.</summary>
    public void Adopt(StateLoaded loaded)
    {
        loaded.Head.Resolve(loaded.Found);
        if (loaded.Model is not null)
            StateSizes.Loaded(this, Cache.Put(loaded.Head, loaded.Model, loaded.State, isKnown: true), loaded);
        if (loaded is { Found.State: not null, Head: { Hot: { } hot } head }) // such a load does not measure the events since the snapshot
            hot.Cost = hot.Cost.AtLeast(LoadCost.Of((int)Math.Min(head.Version - head.SnapshotVersion, SnapshotSpacing.InlineEvents), 0));
        if (loaded.IsWorthStoring)
            State.Streams.Changes.Add(loaded.Head);
    }

    /// <summary>Asks for what a command needs before it is decided again.</summary>
    public void Load(WriteRequest request, LoadNeededException missing)
    {
        AwaitingLoad.Add(request);
        Outbox.Load(new TransformLoad(request, missing));
    }

    /// <summary>Ends a command that was withdrawn (<see cref="CommandWait.IsWithdrawn"/>).</summary>
    /// <returns>False if it is still to be decided.</returns>
    public bool Skips(WriteRequest command)
    {
        if (command.Wait.IsWithdrawn)
            History.Fail(command, PartitionErrors.WaitedTooLong(Id));
        return command.Wait.IsWithdrawn;
    }

    /// <summary>Releases a stream, and forgets it if nothing is known of it.</summary>
    public void Leave(StreamHead head, LockHolder holder)
    {
        if (head.Hot is { Model: { } model } hot && model.Spent.Remove(hot.State))
            hot.Unload();
        if (head.IsLocked)
            Locks.Release(head, holder);
        if (head.Hot is null || !head.IsResolved || head.IsEmpty)
            State.Streams.Forget(head);
    }

    /// <summary>Raises the format of the open entry if it has sealed values outside events, and has later recovery points state
    /// it.</summary>
    public void NoteFormat()
    {
        if (Model.Codec.Transforms)
            new SealedForms(Model.Codec.Transform).Mark(Batches.Open.Entry, State);
        State.NoteFeatures(Batches.Open.Entry.Encoder.Features);
    }

    /// <summary>Has the open entry written.</summary>
    public void Seal()
    {
        NoteFormat();
        Outbox.Seal();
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
    PartitionId Id, PartitionMap Map, Epoch Epoch, LedgerId Ledger, JournalOffset Next, Func<PartitionId, bool> SharesOrder)
{
    /// <summary>Whether the store takes entries that are <see cref="Batch.IsDeferred"/>.</summary>
    public bool CanDefer { get; init; }

    /// <summary>Its part of the <see cref="IdDirectory"/>, if the book has one.</summary>
    public PartitionIds? Ids { get; init; }
}
