using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>A transaction in flight at its coordinator: the coordinator's own branch, and how far the participants are.</summary>
internal sealed class CoordinatorTransaction : Branch
{
    /// <summary>Most transactions have one participant. Nothing changes these arrays.</summary>
    private static readonly ConcurrentDictionary<PartitionId, PartitionId[]> s_alone = new();

    private TransactionPart[] _parts = []; // the aggregates by partition
    private StreamWrite[] _ownWrites = [];
    private int _locking;

    /// <summary>The command. The first aggregate that it names lies in the coordinator's partition.</summary>
    public WriteRequest Request { get; private set; } = null!;

    /// <summary>Further requests with the same command id, which wait for the end of this one; null when there were none.</summary>
    public List<WriteRequest>? Retries { get; set; }

    /// <summary>The request and its retries.</summary>
    public IEnumerable<WriteRequest> Requests => [Request, .. Retries ?? []];

    /// <summary>When to ask the participants again.</summary>
    public ResendBackoff Resends;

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

    /// <summary>Whether it takes more streams beside those that it has, since events belong to their aggregates by tags.</summary>
    public bool IsWidened { get; private set; }

    /// <summary>All parts, in the order in which they are locked.</summary>
    public Span<TransactionPart> Parts => _parts;

    public override PartitionId FirstPartition => _parts[0].Partition;

    /// <summary>What is recorded once all votes are in. The parts have its writes.</summary>
    public Verdict Verdict { get; private set; }

    /// <summary>What was decided for the coordinator's own streams.</summary>
    public StreamWrite[] OwnWrites => TransactionPart.Of(Id.Coordinator, _parts).Writes;

    /// <summary>The version of the first named aggregate, which is one of the coordinator's own.</summary>
    public long Version => Heads[Target.IndexOf(Request.First.Stream, Targets.Span)].Version;

    /// <summary>The version of the first named aggregate once this is committed.</summary>
    public long ResultVersion { get; private set; }

    /// <summary>True while a vote is missing.</summary>
    public bool IsAwaited => Array.Exists(_parts, static part => part.IsAwaited);

    /// <summary>Makes this an attempt of a command.</summary>
    public CoordinatorTransaction For(TransactionId id, WriteRequest request, Target[] targets, PartitionMap map)
    {
        (Request, _parts) = (request, TransactionPart.Split(targets, map, _parts));
        Begin(id, TransactionPart.Of(id.Coordinator, _parts).Targets);
        return this;
    }

    public override void Clear()
    {
        base.Clear();
        Array.Clear(_parts);
        Array.Clear(_ownWrites);
        (Request, Retries, Verdict, ResultVersion, Resends, IsWidened, _locking) = (null!, null, default, 0, default, false, 0);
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
    public void Widen(TransactionPart[] wider)
    {
        foreach (ref var part in wider.AsSpan())
        {
            if (TransactionPart.PlaceOf(part.Partition, _parts) is var place and >= 0)
                part.GoOnFrom(_parts[place]);
        }
        (_parts, _locking, IsWidened) = (wider, 0, true);
    }

    /// <summary>Marks the current part as locked.</summary>
    /// <param name="grant">What the participant answered; null for the coordinator's own streams.</param>
    public void Granted(GrantMessage? grant)
    {
        Resends.Reset();
        (Locking.Grant, Locking.IsLocked) = (grant, true);
    }

    /// <summary>Has a list show what the aggregates are, in the handler's order. All are locked.</summary>
    public void CopyStates(List<StreamState> states)
    {
        CollectionsMarshal.SetCount(states, Request.All!.Length);
        foreach (ref readonly var part in Parts)
        {
            for (var i = 0; i < part.Targets.Length; i++)
                states[part.Targets.Span[i].Place] = part.Grant is { } grant ? grant.States[i] : StateOf(i);
        }
    }

    /// <summary>Keeps an acceptance or a rejection, and hands the events to the parts they belong to.</summary>
    public void Decided(in Verdict verdict)
    {
        Verdict = verdict;
        if (verdict.Kind == VerdictKind.Rejected)
            return;
        var (targets, writes) = (Request.All!, verdict.Writes);
        Span<int> places = targets.Length <= 64 ? stackalloc int[targets.Length] : new int[targets.Length];
        for (int i = 0, next = 0; i < places.Length; i++)
            places[i] = next < writes.Count && writes[next].Stream == targets[i].Stream ? next++ : -1;
        foreach (ref var part in Parts) // a participant keeps the array that it gets
            part.Take(writes, places, reused: part.Partition == Id.Coordinator ? _ownWrites : []);
        _ownWrites = OwnWrites;
        ResultVersion = places[0] == 0 ? writes[0].LastVersion : Version;
    }

    /// <summary>The partitions beside the coordinator's that get events.</summary>
    public PartitionId[] Participants()
    {
        var count = 0;
        Span<PartitionId> participants = _parts.Length <= 64 ? stackalloc PartitionId[_parts.Length] : new PartitionId[_parts.Length];
        foreach (ref readonly var part in Parts)
        {
            if (part.Writes is not [] && part.Partition != Id.Coordinator)
                participants[count++] = part.Partition;
        }
        return count == 1 ? s_alone.GetOrAdd(participants[0], static partition => [partition]) : participants[..count].ToArray();
    }

    /// <summary>Counts a yes.</summary>
    /// <returns>True when it was the last one missing.</returns>
    public bool Voted(PartitionId from)
    {
        if (TransactionPart.PlaceOf(from, _parts) is not (>= 0 and var place) || !_parts[place].IsAwaited)
            return false;
        _parts[place].IsAwaited = false;
        Resends.Reset();
        return !IsAwaited;
    }
}
