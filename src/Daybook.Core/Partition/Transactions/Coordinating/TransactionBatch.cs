using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Transactions that share their locks and messages, but not their records. Most batches have one member. This is the coordinator's own
/// branch, and how far the participants are.
/// </summary>
internal sealed class TransactionBatch : Branch
{
    private TransactionPart[] _parts = [];
    private int _locking;

    /// <summary>In the order in which they are decided and recorded.</summary>
    public BatchMember[] Members { get; private set; } = [];

    /// <summary>The commands that start when this batch ends; null if there are none.</summary>
    public Queue<BatchMember>? Queue { get; set; }

    /// <summary>Where its members count as demand for their streams; null if nowhere.</summary>
    public Contention? CountedIn { get; set; }

    /// <summary>When its handlers were called, in UTC ticks. All its records carry this time, in every partition.</summary>
    public long DecidedAt { get; set; }

    /// <summary>Whether a member only reads.</summary>
    public bool HasReads { get; set; }

    /// <summary>How many periodic checks it has seen.</summary>
    public int Checks { get; set; }

    /// <summary>Whether the streams of all parts are locked.</summary>
    public bool IsLocked
    {
        get
        {
            while (_locking < _parts.Length && _parts[_locking].IsLocked)
                _locking++;
            return _locking == _parts.Length;
        }
    }

    /// <summary>The part whose streams are being locked, until <see cref="IsLocked"/>.</summary>
    public ref TransactionPart Locking => ref _parts[_locking];

    /// <summary>Whether it takes more streams after its first locks, because of lookups, tags or unique values.</summary>
    public bool IsWidened => Widenings > 0;

    public int Widenings { get; private set; }

    /// <summary>Its streams by partition, in the order in which they are locked.</summary>
    public Span<TransactionPart> Parts => _parts;

    public override PartitionId FirstPartition => _parts[0].Partition;

    /// <summary>True while a vote is missing.</summary>
    public bool AwaitsVote => Array.Exists(_parts, static part => part.IsAwaited);

    /// <summary>The partition whose locks it waits for, or the first whose vote is missing.</summary>
    public override PartitionId Awaited => (IsLocked ? Array.Find(_parts, static part => part.IsAwaited) : Locking).Partition;

    /// <summary>Makes this the batch of some members, which have their ids.</summary>
    public TransactionBatch For(ReadOnlySpan<BatchMember> members, Target[] streams, PartitionMap map)
    {
        Members = Members.Length == members.Length ? Members : new BatchMember[members.Length];
        members.CopyTo(Members);
        _parts = TransactionPart.Split(streams, map, _parts);
        Begin(members[0].Id, _parts[TransactionPart.PlaceOf(members[0].Id.Coordinator, _parts)].Targets);
        return this;
    }

    public override void Clear()
    {
        base.Clear();
        Array.Clear(_parts);
        Array.Clear(Members);
        (Queue, CountedIn, Widenings, _locking) = (null, null, 0, 0);
        (DecidedAt, HasReads, Checks) = (0, false, 0);
    }

    /// <summary>Whether it waits for a partition, or has locks there of an owner before the given epoch;
    /// of any owner if that is null.</summary>
    public bool HasAsked(PartitionId partition, Epoch? before)
    {
        foreach (ref readonly var part in Parts)
        {
            if (part.IsAsked && part.Partition == partition)
                return before is null || part.Epoch < before;
        }
        return false;
    }

    /// <summary>Continues with more aggregates; those that are locked stay so.</summary>
    public void Widen(TransactionPart[] added)
    {
        var wider = _parts;
        foreach (ref readonly var part in added.AsSpan())
        {
            if (TransactionPart.PlaceOf(part.Partition, wider) is var place and >= 0)
                wider[place] = wider[place].With(part.Targets.Span);
            else
                wider = [.. wider, part];
        }
        Array.Sort(wider, static (x, y) => x.Partition.CompareTo(y.Partition));
        (_parts, _locking, Widenings) = (wider, 0, Widenings + 1);
    }

    /// <summary>Whether it has asked a partition for locks, and not got them yet.</summary>
    public bool AwaitsGrant(PartitionId from) =>
        TransactionPart.PlaceOf(from, _parts) is var place and >= 0 && _parts[place] is { IsAsked: true, IsLocked: false };

    /// <summary>Marks a part as locked.</summary>
    /// <param name="grant">What the participant answered; null for the coordinator's own streams.</param>
    public void Granted(GrantMessage? grant)
    {
        Resends.Reset();
        ref var part = ref _parts[grant is null ? _locking : TransactionPart.PlaceOf(grant.From, _parts)];
        (part.Grant, part.IsLocked) = (grant, true);
    }

    /// <summary>Its part in a partition that it has streams in.</summary>
    public ref readonly TransactionPart PartIn(PartitionId partition) => ref _parts[TransactionPart.PlaceOf(partition, _parts)];

    /// <summary>The state in which a stream of a part was locked.</summary>
    public StreamState StateOf(in TransactionPart part, int target) => part.Grant is { } grant ? grant.States[target] : StateOf(target);

    /// <summary>Counts a yes.</summary>
    /// <returns>True when it was the last one missing.</returns>
    public bool Voted(PartitionId from)
    {
        if (TransactionPart.PlaceOf(from, _parts) is not (>= 0 and var place) || !_parts[place].IsAwaited)
            return false;
        _parts[place].IsAwaited = false;
        Resends.Reset();
        return !AwaitsVote;
    }
}
