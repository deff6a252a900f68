using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// A message of the two-phase commit protocol. Messages may be lost, doubled, late or out of order; each names its attempt and the epoch of
/// the participant it was meant for, so a stale one is recognised and dropped (invariant T5).
/// </summary>
/// <param name="transaction">The attempt. Lock, Grant, Prepare and Vote name a batch, by its first transaction.</param>
/// <param name="participant">The participant that it goes to or comes from. The other side is the coordinator.</param>
internal abstract class TransactionMessage(TransactionId transaction, PartitionId participant) : PartitionInput
{
    public TransactionId Transaction { get; } = transaction;

    protected PartitionId Participant { get; } = participant;

    /// <summary>The partition it goes to.</summary>
    public virtual PartitionId To => Participant;

    /// <summary>The partition it comes from.</summary>
    public virtual PartitionId From => Transaction.Coordinator;

    /// <summary>Whether it says something that no append proves, so that only an owner with a valid lease may send it (invariant F4).
    /// </summary>
    public virtual bool NeedsLease => false;

    /// <summary>The answer of a partition that cannot take it; null when none is needed.</summary>
    public virtual TransactionMessage? RefusedBy(DaybookException why) => null;
}

/// <summary>A message of a participant to the coordinator.</summary>
internal abstract class ParticipantMessage(TransactionId transaction, PartitionId from) : TransactionMessage(transaction, from)
{
    public sealed override PartitionId To => Transaction.Coordinator;

    public sealed override PartitionId From => Participant;
}

/// <summary>The coordinator asks a participant to lock streams and return their states.</summary>
internal sealed class LockMessage(TransactionId transaction, PartitionId to, ReadOnlyMemory<Target> targets)
    : TransactionMessage(transaction, to)
{
    public ReadOnlyMemory<Target> Targets { get; } = targets;

    /// <summary>True when the transaction has streams already, so that it may not wait for these:
    /// they are given if they are free.</summary>
    public bool IsWider { get; init; }

    public override TransactionMessage RefusedBy(DaybookException why) => new GrantMessage(Transaction, To, default, default, [], why);
}

/// <summary>A participant has locked the streams.</summary>
/// <param name="transaction">The attempt.</param>
/// <param name="from">The participant.</param>
/// <param name="epoch">Its epoch; a prepare must name it.</param>
/// <param name="targets">The streams; none when they cannot be given, or are not free for a transaction that may not wait.</param>
/// <param name="states">What they are, in the order of the targets.</param>
/// <param name="error">Why the streams cannot be given; null when they were.</param>
internal sealed class GrantMessage(
    TransactionId transaction, PartitionId from, Epoch epoch, ReadOnlyMemory<Target> targets, StreamState[] states,
    DaybookException? error)
    : ParticipantMessage(transaction, from)
{
    public Epoch Epoch { get; } = epoch;

    public ReadOnlyMemory<Target> Targets { get; } = targets;

    public StreamState[] States { get; } = states;

    public DaybookException? Error { get; } = error;

    public override bool NeedsLease => true;

    /// <summary>True if the states are known to be durable. It is not sent to other processes, which get only durable states.</summary>
    public bool IsDurable { get; init; }

    /// <summary>The grant that this refusal stands for until its <see cref="ForeignState"/>s are folded here; null otherwise.</summary>
    public GrantMessage? Foreign { get; private init; }

    /// <summary>What is sent in its place when the streams cannot be given after all.</summary>
    public GrantMessage Refused(DaybookException why) => new(Transaction, From, Epoch, default, [], why);

    /// <summary>Wraps a grant in a refusal, so that no handler can get a <see cref="ForeignState"/>.</summary>
    public GrantMessage WithForeignStates() => new(Transaction, From, Epoch, default, [],
        new DaybookException(ErrorCode.Unavailable, $"Partition {From} has another version of a state type; nothing was written."))
    {
        Foreign = this,
    };
}

/// <summary>The coordinator asks a participant to record its events and vote. One that gets no event votes whether it still holds the
/// locks.</summary>
/// <param name="transaction">The attempt.</param>
/// <param name="to">The participant.</param>
/// <param name="epoch">The epoch in which it granted the locks.</param>
/// <param name="timeTicks">The time that the events carry, in UTC ticks.</param>
/// <param name="proposals">The members of the batch that write to this participant, in order.</param>
internal sealed class PrepareMessage(TransactionId transaction, PartitionId to, Epoch epoch, long timeTicks, Proposal[] proposals)
    : TransactionMessage(transaction, to)
{
    public Epoch Epoch { get; } = epoch;

    public long TimeTicks { get; } = timeTicks;

    public Proposal[] Proposals { get; } = proposals;

    /// <summary>The writes of all proposals.</summary>
    public IEnumerable<StreamWrite> Writes => Proposals.SelectMany(proposal => proposal.Writes);

    /// <summary>A copy in which the writes of each proposal are replaced.</summary>
    public PrepareMessage With(Func<StreamWrite[], IEnumerable<StreamWrite>> change) =>
        new(Transaction, To, Epoch, TimeTicks, Array.ConvertAll(Proposals, each => each with { Writes = [.. change(each.Writes)] }));

    public override TransactionMessage RefusedBy(DaybookException why) => new VoteMessage(Transaction, To, why);
}

/// <summary>What one transaction of a batch writes to one participant.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Command">The id of its command.</param>
/// <param name="Options">The options of its command, as they are recorded.</param>
/// <param name="Writes">The events, by stream name. Only the batch's last write to a stream has a state.</param>
internal readonly record struct Proposal(TransactionId Id, CommandId Command, CommandOptions Options, StreamWrite[] Writes)
{
    /// <summary>The <see cref="EventRanks"/> of the writes; null for none.</summary>
    public int[]? Ranks { get; init; }

    /// <summary>The command's metadata. The coordinator's record alone has its fingerprint and its result.</summary>
    public CommandHeader Header(long timeTicks) => new(Command, timeTicks, Options, Fingerprint: 0);
}

/// <summary>A participant's vote; it goes out only when its prepared record is safe.</summary>
/// <param name="transaction">The attempt.</param>
/// <param name="from">The participant.</param>
/// <param name="refusal">Null for yes; else why not.</param>
internal sealed class VoteMessage(TransactionId transaction, PartitionId from, DaybookException? refusal)
    : ParticipantMessage(transaction, from)
{
    public DaybookException? Refusal { get; } = refusal;

    /// <summary>True when no record stands behind a yes: it may only be given under a valid lease.</summary>
    public bool IsFromMemory { get; init; }

    public override bool NeedsLease => IsFromMemory;

    /// <summary>What is sent in its place when the lease is not valid.</summary>
    public VoteMessage Refused(DaybookException why) => new(Transaction, From, why);
}

/// <summary>A message that says the same about one or more transactions of one coordinator.</summary>
internal abstract class OutcomeMessage(TransactionId first, PartitionId participant) : TransactionMessage(first, participant)
{
    private List<TransactionId>? _others;

    /// <summary>How many transactions it covers.</summary>
    public int Count => 1 + (_others?.Count ?? 0);

    public TransactionId this[int index] => index == 0 ? Transaction : _others![index - 1];

    /// <summary>Covers one more. The message must not have left the machine yet.</summary>
    public void Add(TransactionId transaction) => (_others ??= []).Add(transaction);
}

/// <summary>The coordinator sends the outcome: commit after the decision, or abort, which also releases locks before a vote.</summary>
internal sealed class DecisionMessage(TransactionId transaction, PartitionId to, bool commit) : OutcomeMessage(transaction, to)
{
    public bool Commit { get; } = commit;
}

/// <summary>A participant that voted yes asks how it ended.</summary>
internal sealed class QueryMessage(TransactionId transaction, PartitionId from) : ParticipantMessage(transaction, from);

/// <summary>A participant has durably resolved; the coordinator may forget it.</summary>
internal sealed class AppliedMessage(TransactionId transaction, PartitionId from) : OutcomeMessage(transaction, from)
{
    /// <summary>True if the participant did not know one of the transactions. It has resolved that earlier, unless it was replaced: then
    /// its successor may have prepared it, and would abort it once the coordinator has forgotten it (invariant T7).</summary>
    public bool IsFromMemory { get; set; }

    public override bool NeedsLease => IsFromMemory;

    public override PartitionId To => Transaction.Coordinator;

    public override PartitionId From => Participant;
}
