using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>The first input of an ownership: takes up what its journal shows in flight.</summary>
internal sealed class OwnershipBegan : PartitionInput;

/// <summary>Nothing happened but time.</summary>
internal sealed class Tick : PartitionInput;

/// <summary>The oldest entry in flight is durable.</summary>
internal sealed class EntryDurable : PartitionInput;

/// <summary>The ledger has been written to for long enough: the journal is to continue in another one,
/// unless this one is still empty.</summary>
internal sealed class LedgerAged : PartitionInput;

/// <summary>The next ledger is in the manifest: entries go there from now on.</summary>
/// <param name="ledger">The ledger.</param>
internal sealed class LedgerChanged(LedgerId ledger) : PartitionInput
{
    public LedgerId Ledger { get; } = ledger;
}

/// <summary>A head was looked up and its state folded, or that has failed.</summary>
internal sealed class StateLoaded(StreamHead head, AggregateModel? model, object? state, DaybookException? error) : PartitionInput
{
    public StreamHead Head { get; } = head;

    /// <summary>Null if only the head was needed.</summary>
    public AggregateModel? Model { get; } = model;

    /// <summary>What the index has of the stream.</summary>
    public StoredHead Found { get; init; }

    /// <summary>Whether the next load would be faster if the state were stored with the head.</summary>
    public bool IsWorthStoring { get; init; }

    public object? State { get; } = state;

    public DaybookException? Error { get; } = error;
}

/// <summary>What the transform was missing was loaded, or could not be.</summary>
internal sealed class TransformLoaded(TransformLoad[] loads, DaybookException? error) : PartitionInput
{
    public TransformLoad[] Loads { get; } = loads;

    public DaybookException? Error { get; } = error;
}

/// <summary>Another partition has no owner: it did not receive the message, or will not answer it.</summary>
/// <param name="peer">The partition.</param>
/// <param name="ended">The epoch of the owner that has just failed; null when it is only known that there is none.</param>
internal sealed class PeerDown(PartitionId peer, Epoch? ended) : PartitionInput
{
    public PartitionId Peer { get; } = peer;

    public Epoch? Ended { get; } = ended;
}

/// <summary>Another partition has a new owner.</summary>
internal sealed class PeerUp(PartitionId peer, Epoch epoch) : PartitionInput
{
    public PartitionId Peer { get; } = peer;

    public Epoch Epoch { get; } = epoch;
}

/// <summary>A <see cref="FoldDependency"/> has changed: states that have one are folded again.</summary>
internal sealed class DependencyChanged : PartitionInput;

/// <summary>The book switches to another model. States that it would not make are forgotten; commands in flight keep the model that they
/// began with.</summary>
/// <param name="model">The model.</param>
internal sealed class ModelChanged(BookModel model) : PartitionInput
{
    public BookModel Model { get; } = model;
}
