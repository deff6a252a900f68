using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>
/// A <see cref="BoundRpc"/> whose response also has the present bounds of the process's other partitions. It does not wait for those, so
/// they may be below the number.
/// </summary>
internal sealed class OwnerBoundsRpc(PartitionId partition, SequenceNumber wanted)
    : RpcRequest<Dictionary<PartitionId, SequenceBound>>(RpcKind.OwnerBounds, partition)
{
    public override bool Writes => false;

    public static OwnerBoundsRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadSequence());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteSequence(wanted);
    }

    public override async ValueTask<Dictionary<PartitionId, SequenceBound>> ExecuteAsync(
        LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var asked = await owner.Router.OwnerOf(Partition).Sequencer.BoundAsync(wanted, cancellationToken).ConfigureAwait(false);
        var bounds = new Dictionary<PartitionId, SequenceBound> { [Partition] = asked };
        foreach (var other in owner.Router.Owners)
        {
            if (other.Id != Partition && !other.Feed.IsStopped)
                bounds[other.Id] = other.Sequencer.BoundNow();
        }
        return bounds;
    }

    public override Dictionary<PartitionId, SequenceBound> ReadResponse(ref RecordDecoder decoder)
    {
        var bounds = new Dictionary<PartitionId, SequenceBound>();
        for (var left = decoder.ReadCount(); left > 0; left--)
            bounds[new PartitionId(decoder.ReadCount())] = new(new JournalOffset(decoder.ReadVarint()), decoder.ReadSequence());
        return bounds;
    }

    protected override void WriteResponse(RecordEncoder encoder, Dictionary<PartitionId, SequenceBound> response)
    {
        encoder.WriteVarint(response.Count);
        foreach (var (each, bound) in response)
        {
            encoder.WriteVarint(each.Value);
            encoder.WriteVarint(bound.End.Value);
            encoder.WriteSequence(bound.Through);
        }
    }
}
