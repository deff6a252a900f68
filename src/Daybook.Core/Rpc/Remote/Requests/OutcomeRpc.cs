using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>What became of a command.</summary>
internal sealed class OutcomeRpc(PartitionId partition, CommandId id) : RpcRequest<Outcome?>(RpcKind.Outcome, partition)
{
    public override bool Writes => false;

    public static OutcomeRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new CommandId(decoder.ReadGuid()));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteGuid(id.Value);
    }

    public override ValueTask<Outcome?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.AskAsync(Partition, new OutcomeRequest(id), cancellationToken);

    public override Outcome? ReadResponse(ref RecordDecoder decoder) => SentOutcome.Read(ref decoder, id);

    protected override void WriteResponse(RecordEncoder encoder, Outcome? response) => SentOutcome.Write(encoder, response);
}
