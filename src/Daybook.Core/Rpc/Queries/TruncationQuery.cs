using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>Deletes the first records of a partition, and returns its new start; see <see cref="IDaybook.TruncateAsync"/>.</summary>
internal sealed class TruncationQuery(PartitionId partition, JournalOffset before)
    : RpcRequest<JournalOffset>(RpcKind.Truncation, partition)
{
    public override bool Writes => true;

    public override bool MayBeSlow => true;

    public static TruncationQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint()));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(before.Value);
    }

    public override ValueTask<JournalOffset> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Truncation.RunAsync(Partition, before, cancellationToken);

    public override JournalOffset ReadResponse(ref RecordDecoder decoder) => new(decoder.ReadVarint());

    protected override void WriteResponse(RecordEncoder encoder, JournalOffset response) => encoder.WriteVarint(response.Value);
}
