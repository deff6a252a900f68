using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Places an order through the owner of a partition. Without an order, it only wakes that owner's worker.</summary>
internal sealed class PlaceRemovalQuery(PartitionId partition, RemovalOrder? order) : FlagRpc(Number, partition)
{
    public const RpcKind Number = (RpcKind)100;

    /// <summary>Daybook 0.6.0 reads it as an ordinary order.</summary>
    private const byte Forced = 2;

    public override bool Writes => order is not null;

    public static PlaceRemovalQuery Read(ref RecordDecoder decoder) => new(
        new PartitionId(decoder.ReadCount()),
        decoder.ReadByte() is var form and not 0
            ? new RemovalOrder(decoder.ReadText(), decoder.ReadText(), decoder.ReadText()) { Force = form == Forced }
            : null);

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteByte(order is null ? (byte)0 : order.Force ? Forced : (byte)1);
        if (order is null)
            return;
        encoder.WriteText(order.Id);
        encoder.WriteText(order.Kind);
        encoder.WriteText(order.Content);
    }

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        owner.Router.OwnerOf(Partition); // if this process fails, the next owner finds the order
        if (order is not null)
            return await owner.Removals.TryPlaceAsync(order, cancellationToken).ConfigureAwait(false);
        owner.Removals.Wake();
        return true;
    }
}

/// <summary>Lists the unfinished orders. Any process with access to the records can respond.</summary>
internal sealed class RemovalsQuery(PartitionId partition)
    : JsonRpc<RemovalStatus[]>(Number, partition, RemovalJson.Default.RemovalStatusArray)
{
    public const RpcKind Number = (RpcKind)101;

    public override bool Writes => false;

    public static RemovalsQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override ValueTask<RemovalStatus[]> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.HasBegun ? throw BookClosing.Error() : owner.Removals.ListAsync(cancellationToken);
}
