using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.StatusAsync"/>
internal sealed class StatusQuestion(PartitionId partition) : Question<ProcessStatus>
{
    public override QuestionKind Kind => QuestionKind.Status;

    public override PartitionId Partition => partition;

    public static StatusQuestion Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override void Write(RecordEncoder encoder) => encoder.WriteVarint(partition.Value);

    public override ValueTask<ProcessStatus> AskAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.StatusAsync(partition, cancellationToken);

    public override ProcessStatus ReadAnswer(ref RecordDecoder decoder) => SentStatus.Read(ref decoder);

    protected override void WriteAnswer(RecordEncoder encoder, ProcessStatus answer) => SentStatus.Write(encoder, answer);
}
