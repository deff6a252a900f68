using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>What has become of a command in its batch.</summary>
internal enum MemberStatus
{
    Undecided,
    Accepted,
    Rejected,

    /// <summary>It only reads, and has all its locks.</summary>
    Read,

    /// <summary>Its handler threw, or decided something that cannot be recorded.</summary>
    Failed,

    /// <inheritdoc cref="VerdictKind.NeedsLoad"/>
    NeedsLoad,

    /// <summary>It may create an aggregate, so other processes must be asked about its id first.</summary>
    NeedsClearance,

    /// <summary>It cannot be decided together with others.</summary>
    NeedsOwnBatch,

    /// <summary>Its aggregate is not at the expected version.</summary>
    Conflicts,

    /// <summary>It has its answer, or starts again from the beginning.</summary>
    Done,
}

/// <summary>A command or a read at its coordinator, from its arrival until it is done. It is a new transaction in each batch it joins.
/// </summary>
internal sealed class BatchMember
{
    private const int LeastWide = 5;

    private StreamWrite[] _ownWrites = [];

    /// <summary>The command. The first aggregate that it names is in the coordinator's partition. Null for a plain read.</summary>
    public WriteRequest Request { get; set; } = null!;

    /// <summary>The reads that it answers, which all name the same aggregates; null for a command.</summary>
    public List<MomentRequest>? Reads { get; init; }

    /// <summary>The aggregates that it needs now.</summary>
    public Target[] Wanted => Request?.All ?? Reads![0].Targets;

    /// <summary>Whether it is a command that needs so many messages that even two such should share them.</summary>
    public bool IsWide => Reads is null && (Request.HasLookups || Request.Named >= LeastWide);

    /// <inheritdoc cref="LastDecision"/>
    public LastDecision? Last { get; set; }

    /// <inheritdoc cref="CommandWait.IsWithdrawn"/>
    public bool IsWithdrawn => Reads is null && Request.Wait.IsWithdrawn;

    /// <summary>Further requests with the same command id, which wait until this one is done; null if there are none.</summary>
    public List<WriteRequest>? Retries { get; set; }

    /// <summary>Its transaction in the current batch.</summary>
    public TransactionId Id { get; private set; }

    /// <summary>The aggregates that it had when the current batch began.</summary>
    public Target[] Targets { get; private set; } = [];

    public MemberStatus Status { get; set; }

    /// <summary>What its handler decided. The writes are in <see cref="OwnWrites"/> and in the proposals to the participants.</summary>
    public Verdict Verdict { get; set; }

    /// <summary>Why it has <see cref="MemberStatus.Failed"/>.</summary>
    public DaybookException? Error { get; set; }

    /// <summary>Its writes to the coordinator's streams, by name.</summary>
    public StreamWrite[] OwnWrites { get; private set; } = [];

    /// <summary>The <see cref="EventRanks"/> of those writes; null for none.</summary>
    public int[]? OwnRanks { get; set; }

    /// <summary>The other partitions that get events.</summary>
    public PartitionId[] Participants { get; set; } = [];

    /// <summary>How many events readers get of it; 0 unless <see cref="PartitionLimits.CountsEvents"/>.</summary>
    public int EventCount { get; set; }

    /// <summary>The version of its first aggregate once it is committed.</summary>
    public long ResultVersion { get; set; }

    /// <summary>Makes it a new transaction.</summary>
    public void Begin(TransactionId id)
    {
        (Id, Targets, Status, Verdict, Error) = (id, Wanted, MemberStatus.Undecided, default, null);
        ForgetWrites();
    }

    public void ForgetWrites() => (OwnWrites, OwnRanks, Participants, ResultVersion, EventCount) = ([], null, [], 0, 0);

    /// <summary>Sizes <see cref="OwnWrites"/> for the caller to fill.</summary>
    public StreamWrite[] ReserveOwnWrites(int count) =>
        OwnWrites = _ownWrites.Length == count ? _ownWrites : _ownWrites = new StreamWrite[count];

    /// <summary>Whether the command has a stream in a partition.</summary>
    public bool Needs(PartitionId partition, PartitionMap map) => Wanted.Any(target => map.Of(target.Stream) == partition);

    /// <summary>
    /// Takes the attempts that get an error: its own, and unless the error is transient, the waiting retries of the same command. No record
    /// would answer those, so each would run again, and a client that times out and retries would always be last in line.
    /// </summary>
    public Request[] TakeFailing(DaybookException error)
    {
        if (Reads is not null)
            return [.. Reads];
        var fails = (Retries ?? []).ToLookup(retry => !error.IsTransient && retry.Fingerprint == Request.Fingerprint);
        Retries = [.. fails[false]];
        return [Request, .. fails[true]];
    }

    /// <summary>Forgets its command, so that it can be reused.</summary>
    public void Clear()
    {
        Array.Clear(_ownWrites);
        Last?.Clear();
        (Request, Retries, Id, Targets, Status, Verdict, Error) = (null!, null, default, [], default, default, null);
        (OwnWrites, Participants, ResultVersion) = ([], [], 0);
    }
}
