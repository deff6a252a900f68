using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.NamingAsync"/>
internal sealed class NamingQuestion(PartitionId partition) : Question<BookNaming>
{
    private const byte NotChosen = byte.MaxValue;

    public override QuestionKind Kind => QuestionKind.Naming;

    public override PartitionId Partition => partition;

    public static NamingQuestion Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override void Write(RecordEncoder encoder) => encoder.WriteVarint(partition.Value);

    public override ValueTask<BookNaming> AskAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.NamingAsync(partition, cancellationToken);

    public override BookNaming ReadAnswer(ref RecordDecoder decoder) =>
        new(decoder.ReadByte() is var chosen and not NotChosen ? (KeyNaming)chosen : null, decoder.ReadByte() != 0);

    protected override void WriteAnswer(RecordEncoder encoder, BookNaming answer)
    {
        encoder.WriteByte((byte?)answer.Chosen ?? NotChosen);
        encoder.WriteByte(answer.IsMixed ? (byte)1 : (byte)0);
    }
}
