using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>Where a partition begins once its first records are deleted.</summary>
internal sealed class TruncationQuestion(PartitionId partition, JournalOffset before) : Question<JournalOffset>
{
    public override QuestionKind Kind => QuestionKind.Truncation;

    public override PartitionId Partition => partition;

    public override bool MayBeSlow => true;

    public static TruncationQuestion Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint()));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(partition.Value);
        encoder.WriteVarint(before.Value);
    }

    public override ValueTask<JournalOffset> AskAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.TruncateAsync(partition, before, cancellationToken);

    public override JournalOffset ReadAnswer(ref RecordDecoder decoder) => new(decoder.ReadVarint());

    protected override void WriteAnswer(RecordEncoder encoder, JournalOffset answer) => encoder.WriteVarint(answer.Value);
}
