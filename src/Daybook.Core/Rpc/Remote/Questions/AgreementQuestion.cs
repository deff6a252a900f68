using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.AgreeAsync"/>
internal sealed class AgreementQuestion(PartitionId partition, bool considers) : Question<bool>
{
    public override QuestionKind Kind => QuestionKind.Agreement;

    public override PartitionId Partition => partition;

    public static AgreementQuestion Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadByte() != 0);

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(partition.Value);
        encoder.WriteByte(considers ? (byte)1 : (byte)0);
    }

    public override async ValueTask<bool> AskAsync(IPartitionClient owner, CancellationToken cancellationToken)
    {
        await owner.AgreeAsync(partition, considers, cancellationToken).ConfigureAwait(false);
        return true;
    }

    public override bool ReadAnswer(ref RecordDecoder decoder) => true;

    protected override void WriteAnswer(RecordEncoder encoder, bool answer)
    {
    }
}
