using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// What a partition's machine wants done. The driver carries it out in this order: entries, then replies, lookups and loads in any, and
/// messages last, once the ledger has accepted the entries. It clears each list that it has carried out.
/// </summary>
internal sealed class PartitionOutput
{
    /// <summary>Entries to append, in order. Each is reported back as <see cref="EntryDurable"/>.</summary>
    public List<Batch> Entries { get; } = [];

    /// <summary>Records before this offset are durable; null when that has not changed.</summary>
    public JournalOffset? Head { get; set; }

    /// <summary>Answers to requests.</summary>
    public List<Reply> Replies { get; } = [];

    /// <summary>Requests that their command's record answers.</summary>
    public List<RecordLookup> Lookups { get; } = [];

    /// <summary>States to fold from durable events. Each is reported back as <see cref="StateLoaded"/>.</summary>
    public List<StateLoad> Loads { get; } = [];

    /// <summary>Messages to other partitions. Each may be lost, doubled or late.</summary>
    public List<TransactionMessage> Messages { get; } = [];

    /// <summary>The journal shall continue in a new ledger from this offset; reported back as <see cref="LedgerChanged"/>.</summary>
    public JournalOffset? NextLedgerFrom { get; set; }

    /// <summary>The largest state whose snapshot took more than half of what a record may have; null for none. To be logged.</summary>
    public LargeState? LargeState { get; set; }
}

/// <summary>A state that is too large for a snapshot, or may soon be.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Bytes">The size of its snapshot.</param>
internal sealed record LargeState(string Stream, int Bytes);

/// <summary>The answer to a request.</summary>
/// <param name="Request">The request.</param>
/// <param name="Answer">The answer, or the <see cref="DaybookException"/> that stands for it.</param>
/// <param name="IsFromMemory">True when no append proves it: it counts only while the lease is valid (invariant F4).</param>
internal readonly record struct Reply(Request Request, object? Answer, bool IsFromMemory = false);

/// <summary>A request that the record of a command answers: a retry, or a question for its outcome (invariant J5).</summary>
/// <param name="Request">A <see cref="WriteRequest"/> or an <see cref="OutcomeRequest"/>.</param>
/// <param name="Record">Where the record stands.</param>
internal readonly record struct RecordLookup(Request Request, Location Record);

/// <summary>A state to be folded.</summary>
/// <param name="Head">The stream.</param>
/// <param name="View">What to fold: nothing changes it meanwhile.</param>
/// <param name="Model">How it folds.</param>
internal readonly record struct StateLoad(StreamHead Head, StreamView View, AggregateModel Model);
