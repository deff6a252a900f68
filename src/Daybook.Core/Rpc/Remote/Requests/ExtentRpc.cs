using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Which records a partition has, and which of them re-partitioning placed.</summary>
internal sealed class ExtentRpc(PartitionId partition) : RpcRequest<JournalExtent>(RpcKind.Extent, partition)
{
    public override bool Writes => false;

    public static ExtentRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    /// <summary>An owner that was replaced knows an earlier end. A confirmation fails there, because it needs the lease (invariant F4).
    /// It also waits for records that the owner has voted for, and does not yet know to be durable.</summary>
    public override async ValueTask<JournalExtent> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var owned = owner.Router.OwnerOf(Partition);
        var confirm = new ConfirmRequest(owned.Journal.Epoch);
        owned.Post(confirm);
        await confirm.AnswerAsync(cancellationToken).ConfigureAwait(false);
        return JournalExtent.Of(Partition, owned.Journal.Manifest, owned.Feed.Head, owner.Agreement.Former);
    }

    public override JournalExtent ReadResponse(ref RecordDecoder decoder) => new(
        new JournalOffset(decoder.ReadVarint()), new JournalOffset(decoder.ReadVarint()), new JournalOffset(decoder.ReadVarint()),
        decoder.ReadGuid(), decoder.ReadByte() == 1) { TakesFilters = !decoder.AtEnd && decoder.ReadByte() == 1 };

    protected override void WriteResponse(RecordEncoder encoder, JournalExtent response)
    {
        encoder.WriteVarint(response.Start.Value);
        encoder.WriteVarint(response.End.Value);
        encoder.WriteVarint(response.CopiedEnd.Value);
        encoder.WriteGuid(response.FormerBook);
        encoder.WriteByte(response.BeganWithoutEvents ? (byte)1 : (byte)0);
        if (response.TakesFilters)
            encoder.WriteByte(1);
    }
}
