using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>The wire format of a <see cref="StepBatch"/>. Its last parts are optional, so nothing may follow it in a decoder.</summary>
internal static class SentSteps
{
    private const int LeastStepBytes = 16;

    public static StepBatch Read(ref RecordDecoder decoder, PartitionId partition)
    {
        var next = new JournalOffset(decoder.ReadVarint());
        var steps = new JournalStep[decoder.ReadCountOf(LeastStepBytes)];
        for (var i = 0; i < steps.Length; i++)
        {
            var position = new Position(partition, new JournalOffset(decoder.ReadVarint()));
            steps[i] = new JournalStep(position, (TransactionStep)decoder.ReadByte(), decoder.ReadTransaction())
            {
                Participants = Participants.Read(ref decoder).ToArray(),
                Time = new DateTimeOffset(decoder.ReadInt64(), TimeSpan.Zero),
                LacksEvents = decoder.ReadByte() == 1,
                Events = ReadEvents(ref decoder, partition),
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

    public static void Write(RecordEncoder encoder, StepBatch batch)
    {
        encoder.WriteVarint(batch.Next.Value);
        encoder.WriteVarint(batch.Steps.Count);
        foreach (var step in batch.Steps)
        {
            encoder.WriteVarint(step.Position.Offset.Value);
            encoder.WriteByte((byte)step.Kind);
            encoder.WriteTransaction(step.Transaction);
            Participants.Write(encoder, step.Participants);
            encoder.WriteInt64(step.Time.UtcTicks);
            encoder.WriteByte(step.LacksEvents ? (byte)1 : (byte)0);
            WriteEvents(encoder, step.Events);
        }
        var hasRanks = batch.Steps.Any(static step => step.Events is [{ Rank.IsStored: true }, ..]);
        foreach (var step in hasRanks || batch.Steps.Any(static step => step.Number.IsStored) ? batch.Steps : [])
            encoder.WriteSequence(step.Number);
        foreach (var recorded in hasRanks ? batch.Steps.SelectMany(static step => step.Events) : [])
            encoder.WriteRank(recorded);
    }

    public static RecordedEvent[] ReadEvents(ref RecordDecoder decoder, PartitionId partition) =>
        decoder.ReadList(SentEvent.LeastBytes, (ref decoder) => SentEvent.Read(ref decoder, partition, decoder.ReadStream()));

    public static void WriteEvents(RecordEncoder encoder, IReadOnlyList<RecordedEvent> events) =>
        encoder.WriteList(events, static (encoder, recorded) =>
        {
            encoder.WriteText(recorded.Stream.Value);
            SentEvent.Write(encoder, recorded);
        });
}
