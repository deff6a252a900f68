using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>The transaction that was decided at a position.</summary>
internal sealed class TransactionQuestion(Position position) : Question<DecidedTransaction?>
{
    public override QuestionKind Kind => QuestionKind.Transaction;

    public override PartitionId Partition => position.Partition;

    public static TransactionQuestion Read(ref RecordDecoder decoder) => new(SentOutcome.ReadPosition(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(position.Partition.Value);
        encoder.WriteVarint(position.Offset.Value);
    }

    public override ValueTask<DecidedTransaction?> AskAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.TransactionAtAsync(position, cancellationToken);

    public override DecidedTransaction? ReadAnswer(ref RecordDecoder decoder)
    {
        if (decoder.ReadByte() == 0)
            return null;
        var (id, participants) = (decoder.ReadTransaction(), new PartitionId[decoder.ReadCountOf(1)]);
        for (var i = 0; i < participants.Length; i++)
            participants[i] = new PartitionId(decoder.ReadCount());
        return new DecidedTransaction(id, participants);
    }

    protected override void WriteAnswer(RecordEncoder encoder, DecidedTransaction? answer)
    {
        encoder.WriteByte(answer is null ? (byte)0 : (byte)1);
        if (answer is null)
            return;
        encoder.WriteTransaction(answer.Id);
        encoder.WriteVarint(answer.Participants.Count);
        foreach (var participant in answer.Participants)
            encoder.WriteVarint(participant.Value);
    }
}
