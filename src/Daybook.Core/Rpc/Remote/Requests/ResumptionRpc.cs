using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.ResumeAsync"/>
internal sealed class ResumptionRpc(string projection, PartitionId partition, JournalOffset? skip) : RpcRequest<bool>
{
    public override RpcKind Kind => RpcKind.Resumption;

    public override PartitionId Partition => partition;

    public static ResumptionRpc Read(ref RecordDecoder decoder)
    {
        var (projection, partition, skip) = (decoder.ReadText(), new PartitionId(decoder.ReadCount()), decoder.ReadVarint());
        return new ResumptionRpc(projection, partition, skip == 0 ? null : new JournalOffset(skip - 1));
    }

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteText(projection);
        encoder.WriteVarint(partition.Value);
        encoder.WriteVarint(skip is { } offset ? offset.Value + 1 : 0);
    }

    public override async ValueTask<bool> ExecuteAsync(IPartitionClient owner, CancellationToken cancellationToken)
    {
        await owner.ResumeAsync(projection, partition, skip, cancellationToken).ConfigureAwait(false);
        return true;
    }

    public override bool ReadResponse(ref RecordDecoder decoder) => true;

    protected override void WriteResponse(RecordEncoder encoder, bool response)
    {
    }
}
