using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>Which records a partition has.</summary>
internal sealed class RangeQuestion(PartitionId partition) : Question<FeedRange>
{
    public override QuestionKind Kind => QuestionKind.Range;

    public override PartitionId Partition => partition;

    public static RangeQuestion Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override void Write(RecordEncoder encoder) => encoder.WriteVarint(partition.Value);

    public override ValueTask<FeedRange> AskAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.RangeAsync(partition, cancellationToken);

    public override FeedRange ReadAnswer(ref RecordDecoder decoder) =>
        new(new JournalOffset(decoder.ReadVarint()), new JournalOffset(decoder.ReadVarint()));

    protected override void WriteAnswer(RecordEncoder encoder, FeedRange answer)
    {
        encoder.WriteVarint(answer.Start.Value);
        encoder.WriteVarint(answer.End.Value);
    }
}
