using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>What became of a command.</summary>
internal sealed class OutcomeQuestion(PartitionId partition, CommandId id) : Question<Outcome?>
{
    public override QuestionKind Kind => QuestionKind.Outcome;

    public override PartitionId Partition => partition;

    public static OutcomeQuestion Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new CommandId(decoder.ReadGuid()));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(partition.Value);
        encoder.WriteGuid(id.Value);
    }

    public override ValueTask<Outcome?> AskAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.OutcomeOfAsync(partition, id, cancellationToken);

    public override Outcome? ReadAnswer(ref RecordDecoder decoder) => SentOutcome.Read(ref decoder, id);

    protected override void WriteAnswer(RecordEncoder encoder, Outcome? answer) => SentOutcome.Write(encoder, answer);
}
