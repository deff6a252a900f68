using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>The streams of a partition that most requests wait for.</summary>
internal sealed class LockWaitsQuery(PartitionId partition) : RpcRequest<IReadOnlyList<LockWait>>(Number, partition)
{
    private const int LeastBytes = 4;

    public const RpcKind Number = (RpcKind)16;

    public override bool Writes => false;

    public static LockWaitsQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override ValueTask<IReadOnlyList<LockWait>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.AskAsync(Partition, new InspectRequest<IReadOnlyList<LockWait>>(machine => machine.LockWaits()), cancellationToken);

    public override IReadOnlyList<LockWait> ReadResponse(ref RecordDecoder decoder) =>
        decoder.ReadList(LeastBytes,
            (ref decoder) => new LockWait(decoder.ReadStream(), decoder.ReadText(), decoder.ReadCount()));

    protected override void WriteResponse(RecordEncoder encoder, IReadOnlyList<LockWait> response) =>
        encoder.WriteList(response, static (encoder, wait) =>
        {
            encoder.WriteText(wait.Stream.Value);
            encoder.WriteText(wait.Holder);
            encoder.WriteVarint(wait.Waiting);
        });
}
