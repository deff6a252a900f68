using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.ResumeAsync"/>
internal sealed class ResumptionQuestion(string projection, PartitionId partition, JournalOffset? skip) : Question<bool>
{
    public override QuestionKind Kind => QuestionKind.Resumption;

    public override PartitionId Partition => partition;

    public static ResumptionQuestion Read(ref RecordDecoder decoder)
    {
        var (projection, partition, skip) = (decoder.ReadText(), new PartitionId(decoder.ReadCount()), decoder.ReadVarint());
        return new ResumptionQuestion(projection, partition, skip == 0 ? null : new JournalOffset(skip - 1));
    }

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteText(projection);
        encoder.WriteVarint(partition.Value);
        encoder.WriteVarint(skip is { } offset ? offset.Value + 1 : 0);
    }

    public override async ValueTask<bool> AskAsync(IPartitionClient owner, CancellationToken cancellationToken)
    {
        await owner.ResumeAsync(projection, partition, skip, cancellationToken).ConfigureAwait(false);
        return true;
    }

    public override bool ReadAnswer(ref RecordDecoder decoder) => true;

    protected override void WriteAnswer(RecordEncoder encoder, bool answer)
    {
    }
}
