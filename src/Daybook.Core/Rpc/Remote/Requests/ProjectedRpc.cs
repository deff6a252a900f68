using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>Whether a projection shows everything up to an event. Answered once it does.</summary>
internal sealed class ProjectedRpc(string projection, Position position) : ActionRpc(RpcKind.Projected, position.Partition)
{
    public override bool Writes => false;

    public override bool Waits => true;

    public static ProjectedRpc Read(ref RecordDecoder decoder) => new(decoder.ReadText(), SentOutcome.ReadPosition(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteText(projection);
        encoder.WriteVarint(position.Partition.Value);
        encoder.WriteVarint(position.Offset.Value);
    }

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        await owner.ProjectedAsync(projection, position, cancellationToken).ConfigureAwait(false);
        return true;
    }
}
