using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>How far a participant's journal must be read to see its part of a transaction.</summary>
internal sealed class ResolutionQuestion(PartitionId participant, TransactionId transaction) : Question<JournalOffset>
{
    public override QuestionKind Kind => QuestionKind.Resolution;

    public override PartitionId Partition => participant;

    public override bool Waits => true;

    public static ResolutionQuestion Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadTransaction());

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(participant.Value);
        encoder.WriteTransaction(transaction);
    }

    public override ValueTask<JournalOffset> AskAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.ResolvedAsync(participant, transaction, cancellationToken);

    public override JournalOffset ReadAnswer(ref RecordDecoder decoder) => new(decoder.ReadVarint());

    protected override void WriteAnswer(RecordEncoder encoder, JournalOffset answer) => encoder.WriteVarint(answer.Value);
}
