namespace Daybook.Testing.Clusters;

/// <summary>What is broken on purpose, to see that a test notices. Nothing of it is in the engine: the simulation lies to it.</summary>
internal enum ClusterBug
{
    None,

    /// <summary>The store acknowledges what it has not made durable.</summary>
    SkippedFlush,

    /// <summary>A takeover does not fence the ledger of the owner before.</summary>
    DroppedFence,

    /// <summary>The store claims that it keeps one order across ledgers, and does not:
    /// votes and commits leave before their records are safe.</summary>
    FalseOrder,

    /// <summary>A process trusts a lease that is lost.</summary>
    TrustedDeadLease,

    /// <summary>A process owns a partition when the cluster's directory places it there, no matter which process holds the lease.</summary>
    TrustedDirectory,

    /// <summary>A lease that goes to another process keeps its epoch, as after a restore of the coordinator.
    /// The journal makes up for it.</summary>
    ReusedEpoch,

    /// <summary>A command that is sent again gets another id, and is decided again.</summary>
    RenamedRetry,

    /// <summary>A participant that voted yes and does not know the end takes it for an abort.</summary>
    ForgottenVote,

    /// <summary>A coordinator forgets at a takeover what it decided.</summary>
    ForgottenDecision,

    /// <summary>A participant commits when it has voted.</summary>
    EarlyCommit,

    /// <summary>Streams are unlocked as soon as their states are read.</summary>
    EarlyUnlock,

    /// <summary>A coordinator decides on the states of an earlier grant.</summary>
    StaleGrant,

    /// <summary>A participant does not get the events that belong to its aggregates by their tags only.</summary>
    LostCopy,

    /// <summary>A message that is lost is not sent again.</summary>
    NoResend,

    /// <summary>A recovery point that was taken before the journal went on in another ledger counts as if it had been taken then.</summary>
    CutRecoveryPoint,

    /// <summary>A lookup misses a stream whose head is in the oldest run, so that the stream begins again.</summary>
    MissedLookup,

    /// <summary>Older heads win over newer ones, in lookups and merges.</summary>
    StaleHead,

    /// <summary>The manifest has the wrong ledger deleted after events have expired: the new one, which is needed.</summary>
    DeletedRewrite,

    /// <summary>A read model acknowledges events before it shows them.</summary>
    HastyReadModel,

    /// <summary>The progress of a named subscription is once noted some events ahead,
    /// as if a subscriber acknowledged them before it handles them.</summary>
    HastyProgress,

    /// <summary>A reader by transaction delivers a prepared branch without waiting for its decision.</summary>
    EarlyBranch,

    /// <summary>A participant aborts the last transaction of a batch that was committed.</summary>
    PartialBatch,

    /// <summary>The commands of a batch get their replies when the decisions are handed to the ledger, before they are durable.</summary>
    EarlyReply,

    /// <summary>A retry that arrives together with its first attempt is decided as another command.</summary>
    BatchedRetry,

    /// <summary>A read returns the state after the last decision, whether or not that is committed.</summary>
    TentativeRead,

    /// <summary>A rejection stands although the transactions whose state it saw are aborted.</summary>
    KeptRejection,

    /// <summary>A process never inquires about a late request, so a lost request or response is not sent again.</summary>
    NoInquiry,

    /// <summary>A restarted process is taken for the one before it, and gets the responses that were kept for that one.</summary>
    ReusedAddress,

    /// <summary>A query shares a round that began before it did.</summary>
    JoinedRound,

    /// <summary>The round of a query does not ask again for a partition that has moved.</summary>
    UncoveredPartition,

    /// <summary>A query reads the documents without checking that the sink still has what the build has written.</summary>
    UncheckedRead,

    /// <summary>A read lease counts from the reply to its renewal.</summary>
    LeaseFromReply,

    /// <summary>A renewal succeeds although the lease was revoked.</summary>
    BlindRenewal,

    /// <summary>A challenger does not wait for the read lease to lapse.</summary>
    HastyRevocation,

    /// <summary>A challenger takes a lease that was renewed during its wait.</summary>
    IgnoredRenewal,
}
