using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>Asks any owner which partition leads the ordered builds of a projection. It responds with 0 if it knows no other. Only 0.6.0
/// sends it.</summary>
internal sealed class LeadRpc(PartitionId partition, string projection) : RpcRequest<PartitionId>(RpcKind.Lead, partition)
{
    public override bool Writes => false;

    public static LeadRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadText());

    protected override string Argument => projection;

    public override ValueTask<PartitionId> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        new(owner.Builds.LeadOf(projection));

    public override PartitionId ReadResponse(ref RecordDecoder decoder) => new(decoder.ReadCount());

    protected override void WriteResponse(RecordEncoder encoder, PartitionId response) => encoder.WriteVarint(response.Value);
}
