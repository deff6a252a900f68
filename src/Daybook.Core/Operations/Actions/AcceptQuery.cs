using Daybook.Core.Common;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>Runs <see cref="IProjections.AcceptIncompleteAsync"/> on the owner of a partition.</summary>
internal sealed class AcceptQuery(string projection, PartitionId partition) : ActionRpc(Number, partition)
{
    public const RpcKind Number = (RpcKind)72;

    public override bool Writes => true;

    public static AcceptQuery Read(ref RecordDecoder decoder) => new(decoder.ReadText(), new PartitionId(decoder.ReadCount()));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteText(projection);
        base.Write(encoder);
    }

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        await owner.Projections.AcceptIncompleteAsync(projection, Partition, cancellationToken).ConfigureAwait(false);
        return true;
    }
}
