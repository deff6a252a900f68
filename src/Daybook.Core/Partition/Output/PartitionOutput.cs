using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// What the <see cref="Outbox"/> has released. The driver carries it out in this order: entries, then replies, lookups and loads in any
/// order, and messages last, once the ledger has accepted the entries. It clears each list that it has carried out.
/// </summary>
internal sealed class PartitionOutput
{
    /// <summary>Entries to append, in order. Each is reported back as <see cref="EntryDurable"/>.</summary>
    public List<Batch> Entries { get; } = [];

    /// <summary>Records before this offset are durable; null when that has not changed.</summary>
    public JournalOffset? Head { get; set; }

    /// <summary>Replies that may be delivered.</summary>
    public List<Reply> Replies { get; } = [];

    /// <summary>Requests that their command's record answers.</summary>
    public List<RecordLookup> Lookups { get; } = [];

    /// <summary>States to fold from durable events. Each is reported back as <see cref="StateLoaded"/>.</summary>
    public List<StateLoad> Loads { get; } = [];

    /// <summary>Loads for the transform, done together. They are reported back as <see cref="TransformLoaded"/>.</summary>
    public List<TransformLoad> TransformLoads { get; } = [];

    /// <summary>Commands to look up in the index. Each is reported back as <see cref="CommandLoaded"/>.</summary>
    public List<CommandLoad> CommandLoads { get; } = [];

    /// <summary>Messages to other partitions. Each may be lost, doubled or late.</summary>
    public List<TransactionMessage> Messages { get; } = [];

    /// <summary>Whether somebody has begun to wait for an entry that was deferred.</summary>
    public bool NeedsFlush { get; set; }

    /// <summary>The journal shall continue in a new ledger from this offset; reported back as <see cref="LedgerChanged"/>.</summary>
    public JournalOffset? NextLedgerFrom { get; set; }

    /// <summary>Whether there is nothing to carry out before the end of the turn, as after most inputs.</summary>
    public bool HasNothingDue =>
        (Entries.Count | Replies.Count | Lookups.Count | TransformLoads.Count | CommandLoads.Count) == 0
        && Head is null && NextLedgerFrom is null;

    /// <summary>The largest state whose snapshot took more than half of what a record may have; null for none. To be logged.</summary>
    public LargeState? LargeState { get; set; }
}

/// <summary>A state that is too large for a snapshot, or may soon be.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Bytes">The size of its snapshot.</param>
internal sealed record LargeState(string Stream, int Bytes);

/// <summary>A request that the record of a command answers: a retry, or a request for its outcome (invariant J5).</summary>
/// <param name="Request">A <see cref="WriteRequest"/> or an <see cref="OutcomeRequest"/>.</param>
/// <param name="Record">Where the record is.</param>
internal readonly record struct RecordLookup(Request<Outcome> Request, Location Record);

/// <summary>A head to be looked up, or a state to be folded, or both.</summary>
/// <param name="Head">The stream.</param>
/// <param name="Known">What the owner knows of it: nothing changes that meanwhile.</param>
/// <param name="Model">How it folds; null if only the head is needed.</param>
internal readonly record struct StateLoad(StreamHead Head, StoredHead Known, AggregateModel? Model);

/// <summary>A command that waits for something that the <see cref="IValueTransform"/> needs and does not have in memory.</summary>
internal readonly record struct TransformLoad(WriteRequest Request, LoadNeededException Missing);
