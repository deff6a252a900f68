using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Calls the handlers of a locked batch one after the other, and sorts what they decide by partition. It records and answers nothing: every
/// result may depend on earlier members, which can still abort.
/// </summary>
internal sealed class BatchDecider(PartitionContext context, Decider decider)
{
    /// <summary>Most transactions have one participant. Nothing changes these arrays.</summary>
    private static readonly ConcurrentDictionary<PartitionId, PartitionId[]> s_alone = new();

    private readonly TentativeStates _states = new();
    private readonly EmittedOrder _emitted = new();
    private readonly List<(int Place, int Write)> _order = [];
    private readonly List<PartitionId> _participants = [];
    private readonly List<(PartitionId To, Proposal Proposal)> _proposals = [];

    private BatchWidening Widening => field ??= new(context.Limits, _states);

    /// <summary>Sets the status of each member, and the proposals of each part.</summary>
    /// <returns>Null, or the further streams with which the batch must be decided again. Nothing of this round counts then.</returns>
    public Target[]? Decide(TransactionBatch batch)
    {
        batch.DecidedAt = context.Now;
        _states.Begin(batch);
        foreach (var member in batch.Members)
        {
            if (member.Request is null)
                member.Status = MemberStatus.Read;
            else if (member.Status != MemberStatus.NeedsOwnBatch)
                member.Status = Decide(batch, member);
            batch.HasReads |= member.Status == MemberStatus.Read;
        }
        var wider = Widening.Take();
        foreach (ref var part in batch.Parts)
            part.Proposals = wider is null ? ProposalsTo(part.Partition) : [];
        _states.Clear();
        _proposals.Clear();
        return wider;
    }

    private MemberStatus Decide(TransactionBatch batch, BatchMember member)
    {
        var request = member.Request;
        member.ForgetWrites();
        if (member.IsWithdrawn)
        {
            member.Error = PartitionErrors.WaitedTooLong(context.Id);
            return MemberStatus.Failed;
        }
        request.Wait.IsDecided = true;
        var states = _states.Of(request.All!, out var canBeShared);
        if (!canBeShared && batch.Members.Length > 1)
            return MemberStatus.NeedsOwnBatch;
        for (var i = 0; member.Reads is null && i < states.Length; i++)
        {
            if (context.Guard?.NeedsSearchToCreate(request, request.All![i], states[i].Version) == true)
                return MemberStatus.NeedsClearance;
        }
        if (!request.Allows(states[0].Version))
            return MemberStatus.Conflicts;
        try
        {
            member.Verdict = Call(member, states, batch.Members.Length > 1, canBeShared);
            return member.Verdict.Kind switch
            {
                VerdictKind.NeedsStreams => Widen(batch, member, request.All.AsSpan(states.Length)),
                _ when member.Reads is not null => MemberStatus.Read,
                VerdictKind.Accepted when Widening.IsNeeded => Assume(member),
                VerdictKind.Accepted => Accept(batch, member, states[0].Version),
                VerdictKind.Rejected => MemberStatus.Rejected,
                _ => MemberStatus.NeedsLoad,
            };
        }
        catch (DaybookException e)
        {
            member.Error = e;
            return MemberStatus.Failed;
        }
    }

    private Verdict Call(BatchMember member, ReadOnlySpan<StreamState> states, bool isShared, bool canBeKept)
    {
        var request = member.Request;
        if (member.Last?.HoldsFor(request.All!, states) == true && !NamesDeleted(request))
            return Verdict.Accepted(member.Last.Writes, request.Result);
        member.Last?.Clear();
        var verdict = decider.Decide(request, request.All, states, isShared);
        if (LastDecision.Suits(request) && canBeKept && request.All!.Length <= context.Limits.MaxStreams
            && (verdict.IsWholeGuess || (isShared && verdict.Kind == VerdictKind.Accepted))
            && LastDecision.Suits(verdict.Writes))
            (member.Last ??= new()).Keep(request.All, states, verdict.Writes, decider.Routed);
        return verdict;
    }

    /// <summary>The last decision may be from before the deletion, which changes no version.</summary>
    private bool NamesDeleted(WriteRequest request) =>
        context.Tombstones.HasAny && Array.Exists(request.All!, target => context.Tombstones.Has(target.Stream.Value));

    private MemberStatus Widen(TransactionBatch batch, BatchMember member, ReadOnlySpan<Target> added) =>
        !Widening.TryAdd(batch, member, added) ? MemberStatus.NeedsOwnBatch
        : _states.HasAll(added) ? Decide(batch, member) // the batch has locked them for other members
        : Assume(member);

    private MemberStatus Assume(BatchMember member)
    {
        _states.Assume(member.Verdict.Writes);
        return MemberStatus.Undecided;
    }

    /// <summary>Hands the writes of a member to their partitions, and shows them to the members after it.</summary>
    private MemberStatus Accept(TransactionBatch batch, BatchMember member, long version)
    {
        var writes = member.Verdict.Writes;
        member.EventCount = context.Limits.CountsEvents ? writes.Sum(EventsShownOf) : 0;
        var options = CustomHeaders.WithEventCount(member.Request.RecordedOptions, member.EventCount);
        member.ResultVersion = writes is [var first, ..] && first.Stream == member.Request.First.Stream ? first.LastVersion : version;
        _order.Clear();
        for (var i = 0; i < writes.Count; i++)
            _order.Add((_states.PlaceOf(writes[i].Stream), i));
        _order.Sort();
        CompareOrder(batch, member);
        _participants.Clear();
        for (var rest = CollectionsMarshal.AsSpan(_order); !rest.IsEmpty;)
        {
            var (part, count) = (_states.PartAt(rest[0].Place), 1);
            while (count < rest.Length && _states.PartAt(rest[count].Place) == part)
                count++;
            HandOver(member, options, batch.Parts[part].Partition, rest[..count]);
            rest = rest[count..];
        }
        member.Participants = _participants is [var only] ? s_alone.GetOrAdd(only, static partition => [partition]) : [.. _participants];
        return MemberStatus.Accepted;
    }

    /// <summary>Without ranks, readers get the coordinator's events first, and then those of each participant.</summary>
    private void CompareOrder(TransactionBatch batch, BatchMember member)
    {
        var routed = member.Last is { Routed: [_, ..] kept } ? kept : decider.Routed;
        _emitted.Begin(member.Verdict.Writes, routed, member.Request.All);
        foreach (var isOwn in (ReadOnlySpan<bool>)[true, false])
        {
            foreach (var (place, write) in _order)
            {
                if (isOwn == (batch.Parts[_states.PartAt(place)].Partition == context.Id))
                    _emitted.Add(write);
            }
        }
    }

    private int EventsShownOf(StreamWrite write) =>
        write.Events.Count(written => (write.Model?.Codec ?? context.Model.Codec).IsShown(written, write.Stream));

    private void HandOver(BatchMember member, CommandOptions options, PartitionId partition, ReadOnlySpan<(int Place, int Write)> order)
    {
        var isSent = partition != context.Id;
        var writes = isSent ? new StreamWrite[order.Length] : member.ReserveOwnWrites(order.Length);
        for (var i = 0; i < writes.Length; i++)
        {
            writes[i] = member.Verdict.Writes[order[i].Write];
            _states.Advance(order[i].Place, writes, i, isSent);
        }
        if (!isSent)
        {
            member.OwnRanks = _emitted.RanksOf(order);
            return;
        }
        _participants.Add(partition);
        _proposals.Add((partition, new Proposal(member.Id, member.Request.Id, options, writes) { Ranks = _emitted.RanksOf(order) }));
    }

    private Proposal[] ProposalsTo(PartitionId partition)
    {
        var count = 0;
        foreach (ref readonly var each in CollectionsMarshal.AsSpan(_proposals))
            count += each.To == partition ? 1 : 0;
        var proposals = count == 0 ? [] : new Proposal[count];
        count = 0;
        foreach (ref readonly var each in CollectionsMarshal.AsSpan(_proposals))
        {
            if (each.To == partition)
                proposals[count++] = each.Proposal;
        }
        return proposals;
    }
}
