using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>The next records of a partition for a reader by transaction, as soon as there are any. It fails when the partition has had no
/// owner for the request timeout, so that the reader can report why it waits.</summary>
/// <param name="partition">The partition.</param>
/// <param name="from">The first record wanted.</param>
/// <param name="most">About how many records are wanted. Fewer come when they are large. Its bytes do not cross the network.</param>
internal sealed class StepsRpc(PartitionId partition, JournalOffset from, ReadLimit most)
    : RpcRequest<StepBatch>(RpcKind.Steps, partition)
{
    private const int MostRecords = 1000;
    private const int LeastStepBytes = 16;

    public override bool Writes => false;

    /// <inheritdoc cref="FeedRpc.Filter"/>
    public RangeFilter? Filter { get; init; }

    /// <summary>Takes over the wait for a partition that stays idle; null to keep asking that partition.</summary>
    public IdleJournals? Idle { get; init; }

    public override bool MayBeSlow => true;

    public static StepsRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint()), decoder.ReadCount())
        {
            Filter = RangeFilter.Read(ref decoder),
        };

    public override ValueTask PauseAsync(CancellationToken cancellationToken) =>
        Idle?.WaitAsync(new Position(Partition, from), cancellationToken) ?? default;

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(from.Value);
        encoder.WriteVarint(most.Records);
        Filter?.Write(encoder);
    }

    public override ValueTask<StepBatch> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.ReadOnAsync(
            Partition, from,
            (feed, token) => feed.ReadStepsAsync(from, most with { Records = Math.Min(most.Records, MostRecords) }, Filter, token),
            cancellationToken);

    public override StepBatch ReadResponse(ref RecordDecoder decoder)
    {
        var next = new JournalOffset(decoder.ReadVarint());
        var steps = new JournalStep[decoder.ReadCountOf(LeastStepBytes)];
        for (var i = 0; i < steps.Length; i++)
        {
            var position = new Position(Partition, new JournalOffset(decoder.ReadVarint()));
            steps[i] = new JournalStep(position, (TransactionStep)decoder.ReadByte(), decoder.ReadTransaction())
            {
                Participants = Participants.Read(ref decoder).ToArray(),
                Time = new DateTimeOffset(decoder.ReadInt64(), TimeSpan.Zero),
                LacksEvents = decoder.ReadByte() == 1,
                Events = ReadEvents(ref decoder),
            };
        }
        for (var i = 0; i < steps.Length && !decoder.AtEnd; i++)
            steps[i] = steps[i] with { Number = decoder.ReadSequence() };
        for (var i = 0; i < steps.Length && !decoder.AtEnd; i++)
        {
            foreach (ref var recorded in ((RecordedEvent[])steps[i].Events).AsSpan())
                recorded = decoder.ReadRank(recorded);
        }
        return new StepBatch(next, steps);
    }

    protected override void WriteResponse(RecordEncoder encoder, StepBatch response)
    {
        encoder.WriteVarint(response.Next.Value);
        encoder.WriteVarint(response.Steps.Count);
        foreach (var step in response.Steps)
        {
            encoder.WriteVarint(step.Position.Offset.Value);
            encoder.WriteByte((byte)step.Kind);
            encoder.WriteTransaction(step.Transaction);
            Participants.Write(encoder, step.Participants);
            encoder.WriteInt64(step.Time.UtcTicks);
            encoder.WriteByte(step.LacksEvents ? (byte)1 : (byte)0);
            encoder.WriteVarint(step.Events.Count);
            foreach (var recorded in step.Events)
            {
                encoder.WriteText(recorded.Stream.Value);
                SentEvent.Write(encoder, recorded);
            }
        }
        var hasRanks = response.Steps.Any(static step => step.Events is [{ Rank.IsStored: true }, ..]);
        foreach (var step in hasRanks || response.Steps.Any(static step => step.Number.IsStored) ? response.Steps : [])
            encoder.WriteSequence(step.Number);
        foreach (var recorded in hasRanks ? response.Steps.SelectMany(static step => step.Events) : [])
            encoder.WriteRank(recorded);
    }

    private RecordedEvent[] ReadEvents(ref RecordDecoder decoder)
    {
        var events = new RecordedEvent[decoder.ReadCountOf(SentEvent.LeastBytes)];
        for (var i = 0; i < events.Length; i++)
        {
            var stream = decoder.ReadStream();
            events[i] = SentEvent.Read(ref decoder, Partition, stream);
        }
        return events;
    }
}
