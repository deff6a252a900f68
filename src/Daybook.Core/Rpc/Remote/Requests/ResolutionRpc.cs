using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>How far a participant's journal must be read to see its part of a transaction.</summary>
internal sealed class ResolutionRpc(PartitionId participant, TransactionId transaction)
    : RpcRequest<JournalOffset>(RpcKind.Resolution, participant)
{
    public override bool Writes => false;

    public override bool Waits => true;

    public static ResolutionRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadTransaction());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteTransaction(transaction);
    }

    public override ValueTask<JournalOffset> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.AskAsync(Partition, new ResolutionRequest(transaction), cancellationToken);

    public override JournalOffset ReadResponse(ref RecordDecoder decoder) => new(decoder.ReadVarint());

    protected override void WriteResponse(RecordEncoder encoder, JournalOffset response) => encoder.WriteVarint(response.Value);
}
