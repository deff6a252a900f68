using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.AgreeAsync"/>
internal sealed class AgreementRpc(PartitionId partition, bool considers) : RpcRequest<bool>
{
    public override RpcKind Kind => RpcKind.Agreement;

    public override PartitionId Partition => partition;

    public static AgreementRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadByte() != 0);

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(partition.Value);
        encoder.WriteByte(considers ? (byte)1 : (byte)0);
    }

    public override async ValueTask<bool> ExecuteAsync(IPartitionClient owner, CancellationToken cancellationToken)
    {
        await owner.AgreeAsync(partition, considers, cancellationToken).ConfigureAwait(false);
        return true;
    }

    public override bool ReadResponse(ref RecordDecoder decoder) => true;

    protected override void WriteResponse(RecordEncoder encoder, bool response)
    {
    }
}
