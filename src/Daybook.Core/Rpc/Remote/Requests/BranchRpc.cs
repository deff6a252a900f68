using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>The events that a committed transaction has in one of its participants.</summary>
/// <param name="Reaction">The name of the reaction that gets them.</param>
/// <param name="Transaction">The transaction.</param>
/// <param name="Decided">The number of its decision. The participant's commit has a higher one.</param>
/// <param name="BelowRank">Only events with a lower rank are due. With 0, none is.</param>
internal sealed record BranchCall(string Reaction, TransactionId Transaction, SequenceNumber Decided, int BelowRank);

/// <summary>Asks a participant to deliver a transaction's events to a reaction that runs by command. The response is the rank of its next
/// event, or null if all are handled and that is stored. It can be repeated.</summary>
internal sealed class BranchRpc(PartitionId participant, BranchCall call) : RpcRequest<int?>(RpcKind.Branch, participant)
{
    public override bool Writes => false;

    public override bool Waits => true;

    public static BranchRpc Read(ref RecordDecoder decoder) => new(
        new PartitionId(decoder.ReadCount()),
        new BranchCall(decoder.ReadText(), decoder.ReadTransaction(), decoder.ReadSequence(), decoder.ReadCount()));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(call.Reaction);
        encoder.WriteTransaction(call.Transaction);
        encoder.WriteSequence(call.Decided);
        encoder.WriteVarint(call.BelowRank);
    }

    public override ValueTask<int?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        _ = owner.Router.OwnerOf(Partition); // throws if the partition has moved
        return owner.Builds.DeliverAsync(Partition, call, cancellationToken);
    }

    public override int? ReadResponse(ref RecordDecoder decoder) => decoder.ReadCount() is > 0 and var stored ? stored - 1 : null;

    protected override void WriteResponse(RecordEncoder encoder, int? response) => encoder.WriteVarint((response ?? -1) + 1L);
}
