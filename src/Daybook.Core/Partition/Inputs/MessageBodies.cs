using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>The bodies of messages that carry streams, states and events. A stream's aggregate follows from its name,
/// so no type crosses the wire.</summary>
internal sealed class MessageBodies(CurrentModel models)
{
    private const int LeastTargetBytes = 3;
    private const int LeastWriteBytes = 5;
    private const int LeastTransactionBytes = 3;
    private const int LeastProposalBytes = 29;

    public static void Write(RecordEncoder encoder, LockMessage message)
    {
        encoder.WriteVarint(message.To.Value);
        WriteTargets(encoder, message.Targets.Span);
        encoder.WriteByte(message.IsWider ? (byte)1 : (byte)0);
    }

    public LockMessage ReadLock(TransactionId id, ref RecordDecoder decoder) =>
        new(id, ReadPartition(ref decoder), ReadTargets(ref decoder)) { IsWider = decoder.ReadByte() == 1 };

    public static void Write(RecordEncoder encoder, GrantMessage message, FrameLimit limit)
    {
        encoder.WriteVarint(message.From.Value);
        encoder.WriteVarint(message.Epoch.Value);
        WriteError(encoder, message.Error);
        WriteTargets(encoder, message.Targets.Span);
        for (var i = 0; i < message.Targets.Length; i++)
        {
            encoder.WriteVarint(message.States[i].Version);
            SentState.Write(encoder, message.Targets.Span[i].Model, message.States[i].State);
            limit.Check(encoder);
        }
    }

    public GrantMessage ReadGrant(TransactionId id, ref RecordDecoder decoder)
    {
        var (from, epoch, error) = (ReadPartition(ref decoder), new Epoch(decoder.ReadVarint()), ReadError(ref decoder));
        var targets = ReadTargets(ref decoder);
        var states = new StreamState[targets.Length];
        for (var i = 0; i < targets.Length; i++)
        {
            var version = decoder.ReadVarint();
            states[i] = new StreamState(SentState.Read(ref decoder, targets[i].Model), version);
        }
        var grant = new GrantMessage(id, from, epoch, targets, states, error);
        return Array.Exists(states, static state => state.State is ForeignState) ? grant.WithForeignStates() : grant;
    }

    public void Write(RecordEncoder encoder, PrepareMessage message, FrameLimit limit)
    {
        encoder.WriteVarint(message.To.Value);
        encoder.WriteVarint(message.Epoch.Value);
        encoder.WriteVarint(message.Proposals.Length);
        foreach (var proposal in message.Proposals)
        {
            encoder.WriteTransaction(proposal.Id);
            proposal.Header(message.TimeTicks).Write(encoder);
            WriteWrites(encoder, proposal.Writes, limit);
        }
        foreach (var proposal in Array.Exists(message.Proposals, static each => each.Ranks is not null) ? message.Proposals : [])
        {
            encoder.WriteByte(proposal.Ranks is null ? (byte)0 : (byte)1);
            EventRanks.Write(encoder, proposal.Ranks);
        }
    }

    public PrepareMessage ReadPrepare(TransactionId id, ref RecordDecoder decoder)
    {
        var (to, epoch, timeTicks) = (ReadPartition(ref decoder), new Epoch(decoder.ReadVarint()), 0L);
        var proposals = new Proposal[decoder.ReadCountOf(LeastProposalBytes)];
        for (var i = 0; i < proposals.Length; i++)
        {
            var (member, header) = (decoder.ReadTransaction(), CommandHeader.Read(ref decoder));
            (proposals[i], timeTicks) = (new Proposal(member, header.CommandId, header.Options, ReadWrites(ref decoder)), header.TimeTicks);
        }
        foreach (ref var proposal in decoder.AtEnd ? [] : proposals.AsSpan())
        {
            if (decoder.ReadByte() == 1)
                proposal = proposal with { Ranks = EventRanks.Read(ref decoder, proposal.Writes.Sum(static write => write.Events.Count)) };
        }
        return new PrepareMessage(id, to, epoch, timeTicks, proposals);
    }

    public static void Write(RecordEncoder encoder, DecisionMessage message)
    {
        encoder.WriteVarint(message.To.Value);
        encoder.WriteByte(message.Commit ? (byte)1 : (byte)0);
        WriteOthers(encoder, message);
    }

    public static OutcomeMessage ReadDecision(TransactionId id, ref RecordDecoder decoder) =>
        ReadOthers(new DecisionMessage(id, ReadPartition(ref decoder), decoder.ReadByte() == 1), ref decoder);

    public static void Write(RecordEncoder encoder, AppliedMessage message)
    {
        encoder.WriteVarint(message.From.Value);
        WriteOthers(encoder, message);
    }

    public static OutcomeMessage ReadApplied(TransactionId id, ref RecordDecoder decoder) =>
        ReadOthers(new AppliedMessage(id, ReadPartition(ref decoder)), ref decoder);

    public static PartitionId ReadPartition(ref RecordDecoder decoder) => new(decoder.ReadCount());

    public static void WriteError(RecordEncoder encoder, DaybookException? error)
    {
        encoder.WriteVarint(error is null ? 0 : (int)error.Code + 1);
        if (error is not null)
            encoder.WriteText(error.Message);
    }

    public static DaybookException? ReadError(ref RecordDecoder decoder) =>
        decoder.ReadCount() is var code and not 0 ? new DaybookException((ErrorCode)(code - 1), decoder.ReadText()) : null;

    /// <summary>The frame has the first transaction.</summary>
    private static void WriteOthers(RecordEncoder encoder, OutcomeMessage message)
    {
        encoder.WriteVarint(message.Count - 1);
        for (var i = 1; i < message.Count; i++)
            encoder.WriteTransaction(message[i]);
    }

    private static OutcomeMessage ReadOthers(OutcomeMessage message, ref RecordDecoder decoder)
    {
        for (var left = decoder.ReadCountOf(LeastTransactionBytes); left > 0; left--)
            message.Add(decoder.ReadTransaction());
        return message;
    }

    private void WriteWrites(RecordEncoder encoder, StreamWrite[] writes, FrameLimit limit)
    {
        encoder.WriteVarint(writes.Length);
        foreach (var write in writes)
        {
            encoder.WriteText(write.Stream.Value);
            encoder.WriteVarint(write.FirstVersion);
            encoder.WriteVarint(write.Events.Count);
            foreach (var @event in write.Events)
                models.Now.Codec.Write(encoder, @event);
            encoder.WriteByte(write.StateIsKnown ? (byte)1 : (byte)0);
            SentState.Write(encoder, write.Model, write.State);
            limit.Check(encoder);
        }
    }

    private StreamWrite[] ReadWrites(ref RecordDecoder decoder)
    {
        var writes = new StreamWrite[decoder.ReadCountOf(LeastWriteBytes)];
        for (var i = 0; i < writes.Length; i++)
        {
            var (stream, first, events) = (decoder.ReadStream(), decoder.ReadVarint(), ReadEvents(ref decoder));
            var aggregate = models.Now.AggregateOf(stream);
            var isKnown = decoder.ReadByte() == 1;
            var state = SentState.Read(ref decoder, aggregate);
            if (state is ForeignState)
                (state, isKnown) = (null, false); // the participant folds it
            writes[i] = new StreamWrite(stream, aggregate, first + events.Length - 1, events, state, isKnown);
        }
        return writes;
    }

    private static void WriteTargets(RecordEncoder encoder, ReadOnlySpan<Target> targets)
    {
        encoder.WriteVarint(targets.Length);
        foreach (var target in targets)
        {
            encoder.WriteText(target.Stream.Value);
            encoder.WriteByte(target.Required ? (byte)1 : (byte)0);
        }
    }

    private Target[] ReadTargets(ref RecordDecoder decoder)
    {
        var targets = new Target[decoder.ReadCountOf(LeastTargetBytes)];
        for (var i = 0; i < targets.Length; i++)
        {
            var stream = decoder.ReadStream();
            targets[i] = new Target(stream, models.Now.KnownAggregateOf(stream), decoder.ReadByte() == 1);
        }
        return targets;
    }

    /// <summary>Events stay bytes: the participant records them as the coordinator wrote them.</summary>
    private static object[] ReadEvents(ref RecordDecoder decoder)
    {
        var events = new object[decoder.ReadCountOf(StoredEvent.LeastBytes)];
        for (var i = 0; i < events.Length; i++)
        {
            var data = EventCodec.Read(ref decoder, out var attributes);
            events[i] = attributes.IsEmpty ? data : new TaggedEvent(data, [.. attributes.Tags()]);
        }
        return events;
    }
}
