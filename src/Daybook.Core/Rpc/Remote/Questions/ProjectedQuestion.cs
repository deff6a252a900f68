using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>Whether a projection shows everything up to an event. Answered once it does.</summary>
internal sealed class ProjectedQuestion(string projection, Position position) : Question<bool>
{
    public override QuestionKind Kind => QuestionKind.Projected;

    public override PartitionId Partition => position.Partition;

    public override bool Waits => true;

    public static ProjectedQuestion Read(ref RecordDecoder decoder) => new(decoder.ReadText(), SentOutcome.ReadPosition(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteText(projection);
        encoder.WriteVarint(position.Partition.Value);
        encoder.WriteVarint(position.Offset.Value);
    }

    public override async ValueTask<bool> AskAsync(IPartitionClient owner, CancellationToken cancellationToken)
    {
        await owner.ProjectedAsync(projection, position, cancellationToken).ConfigureAwait(false);
        return true;
    }

    public override bool ReadAnswer(ref RecordDecoder decoder) => true;

    protected override void WriteAnswer(RecordEncoder encoder, bool answer)
    {
    }
}
