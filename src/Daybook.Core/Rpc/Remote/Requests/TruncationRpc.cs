using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>Where a partition begins once its first records are deleted.</summary>
internal sealed class TruncationRpc(PartitionId partition, JournalOffset before) : RpcRequest<JournalOffset>
{
    public override RpcKind Kind => RpcKind.Truncation;

    public override PartitionId Partition => partition;

    public override bool MayBeSlow => true;

    public static TruncationRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint()));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(partition.Value);
        encoder.WriteVarint(before.Value);
    }

    public override ValueTask<JournalOffset> ExecuteAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.TruncateAsync(partition, before, cancellationToken);

    public override JournalOffset ReadResponse(ref RecordDecoder decoder) => new(decoder.ReadVarint());

    protected override void WriteResponse(RecordEncoder encoder, JournalOffset response) => encoder.WriteVarint(response.Value);
}
