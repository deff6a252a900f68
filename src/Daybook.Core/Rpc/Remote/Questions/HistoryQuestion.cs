using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.ReadHistoryAsync"/>
internal sealed class HistoryQuestion(PartitionId partition, StreamId stream, long from, long to) : Question<List<RecordedEvent>>
{
    public override QuestionKind Kind => QuestionKind.History;

    public override PartitionId Partition => partition;

    public override bool MayBeSlow => true;

    public static HistoryQuestion Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadStream(), decoder.ReadVarint(), decoder.ReadVarint());

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(partition.Value);
        encoder.WriteText(stream.Value);
        encoder.WriteVarint(from);
        encoder.WriteVarint(to);
    }

    public override ValueTask<List<RecordedEvent>> AskAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.ReadHistoryAsync(stream, from, to, cancellationToken);

    public override List<RecordedEvent> ReadAnswer(ref RecordDecoder decoder) => EventsQuestion.ReadPage(ref decoder, partition, stream);

    protected override void WriteAnswer(RecordEncoder encoder, List<RecordedEvent> answer) => EventsQuestion.WritePage(encoder, answer);
}
