using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Asks a process for the ends of all journals for which it has a valid lease, from level 0.7.0 on. It fails unless that includes
/// the addressed partition.</summary>
/// <param name="partition">The partition whose owner is asked.</param>
/// <param name="awaitsParticipants">Whether each partition first passes a <see cref="BarrierRpc"/>.</param>
internal sealed class EndsRpc(PartitionId partition, bool awaitsParticipants)
    : RpcRequest<Dictionary<PartitionId, JournalOffset>>(RpcKind.Ends, partition)
{
    public override bool Writes => false;

    public override bool MayBeSlow => awaitsParticipants;

    public static EndsRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadByte() == 1);

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteByte(awaitsParticipants ? (byte)1 : (byte)0);
    }

    /// <summary>A partition that arrives during the barriers has not passed one, so only the owners from before them count.</summary>
    public override async ValueTask<Dictionary<PartitionId, JournalOffset>> ExecuteAsync(
        LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        owner.Router.OwnerOf(Partition);
        PartitionOwner[] owners = [.. owner.Router.Owners];
        if (awaitsParticipants)
        {
            await Task.WhenAll(owners.Select(each => BarrierRpc.PassAsync(each, prefix: "", cancellationToken).AsTask()))
                .ConfigureAwait(false);
        }
        await owner.Router.RenewLeasesAsync().ConfigureAwait(false);
        var ends = new Dictionary<PartitionId, JournalOffset>();
        foreach (var each in owners)
        {
            if (each.LeasedHead is { } head)
                ends[each.Id] = head;
        }
        return ends.ContainsKey(Partition) ? ends : throw PartitionErrors.Unsure(Partition);
    }

    public override Dictionary<PartitionId, JournalOffset> ReadResponse(ref RecordDecoder decoder)
    {
        var ends = new Dictionary<PartitionId, JournalOffset>();
        while (!decoder.AtEnd)
            ends[new PartitionId(decoder.ReadCount())] = new JournalOffset(decoder.ReadVarint());
        return ends;
    }

    protected override void WriteResponse(RecordEncoder encoder, Dictionary<PartitionId, JournalOffset> response)
    {
        foreach (var (each, end) in response)
        {
            encoder.WriteVarint(each.Value);
            encoder.WriteVarint(end.Value);
        }
    }
}
