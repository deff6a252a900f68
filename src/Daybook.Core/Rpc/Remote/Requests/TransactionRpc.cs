using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>The transaction that was decided at a position.</summary>
internal sealed class TransactionRpc(Position position) : RpcRequest<DecidedTransaction?>(RpcKind.Transaction, position.Partition)
{
    public static TransactionRpc Read(ref RecordDecoder decoder) => new(SentOutcome.ReadPosition(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(position.Partition.Value);
        encoder.WriteVarint(position.Offset.Value);
    }

    public override ValueTask<DecidedTransaction?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.TransactionAtAsync(position, cancellationToken);

    public override DecidedTransaction? ReadResponse(ref RecordDecoder decoder)
    {
        if (decoder.ReadByte() == 0)
            return null;
        var (id, participants) = (decoder.ReadTransaction(), new PartitionId[decoder.ReadCountOf(1)]);
        for (var i = 0; i < participants.Length; i++)
            participants[i] = new PartitionId(decoder.ReadCount());
        return new DecidedTransaction(id, participants);
    }

    protected override void WriteResponse(RecordEncoder encoder, DecidedTransaction? response)
    {
        encoder.WriteByte(response is null ? (byte)0 : (byte)1);
        if (response is null)
            return;
        encoder.WriteTransaction(response.Id);
        encoder.WriteVarint(response.Participants.Count);
        foreach (var participant in response.Participants)
            encoder.WriteVarint(participant.Value);
    }
}
