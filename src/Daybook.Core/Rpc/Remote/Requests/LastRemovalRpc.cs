using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>Asks for the version of the last removal's announcement, for a client. It is null if there was no removal.</summary>
internal sealed class LastRemovalRpc(PartitionId partition) : RpcRequest<long?>(RpcKind.LastRemoval, partition)
{
    public override bool Writes => false;

    public override ValueTask<long?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.LastRemovalAsync(cancellationToken);

    public override long? ReadResponse(ref RecordDecoder decoder) => decoder.AtEnd ? null : decoder.ReadInt64();

    protected override void WriteResponse(RecordEncoder encoder, long? response)
    {
        if (response is { } version)
            encoder.WriteInt64(version);
    }
}
