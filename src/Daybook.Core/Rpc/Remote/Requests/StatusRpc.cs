using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.StatusAsync"/>
internal sealed class StatusRpc(PartitionId partition) : RpcRequest<ProcessStatus>
{
    public override RpcKind Kind => RpcKind.Status;

    public override PartitionId Partition => partition;

    public static StatusRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override void Write(RecordEncoder encoder) => encoder.WriteVarint(partition.Value);

    public override ValueTask<ProcessStatus> ExecuteAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.StatusAsync(partition, cancellationToken);

    public override ProcessStatus ReadResponse(ref RecordDecoder decoder) => SentStatus.Read(ref decoder);

    protected override void WriteResponse(RecordEncoder encoder, ProcessStatus response) => SentStatus.Write(encoder, response);
}
