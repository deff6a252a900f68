using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.LockWaitsAsync"/>
internal sealed class LockWaitsRpc(PartitionId partition) : RpcRequest<IReadOnlyList<LockWait>>
{
    private const int LeastBytes = 4;

    public override RpcKind Kind => RpcKind.LockWaits;

    public override PartitionId Partition => partition;

    public static LockWaitsRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override void Write(RecordEncoder encoder) => encoder.WriteVarint(partition.Value);

    public override ValueTask<IReadOnlyList<LockWait>> ExecuteAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.LockWaitsAsync(partition, cancellationToken);

    public override IReadOnlyList<LockWait> ReadResponse(ref RecordDecoder decoder)
    {
        var waits = new LockWait[decoder.ReadCountOf(LeastBytes)];
        for (var i = 0; i < waits.Length; i++)
            waits[i] = new LockWait(decoder.ReadStream(), decoder.ReadText(), decoder.ReadCount());
        return waits;
    }

    protected override void WriteResponse(RecordEncoder encoder, IReadOnlyList<LockWait> response)
    {
        encoder.WriteVarint(response.Count);
        foreach (var wait in response)
        {
            encoder.WriteText(wait.Stream.Value);
            encoder.WriteText(wait.Holder);
            encoder.WriteVarint(wait.Waiting);
        }
    }
}
