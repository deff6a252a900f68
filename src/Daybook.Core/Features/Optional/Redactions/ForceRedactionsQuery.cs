using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Sets <see cref="RemovalOrder.Force"/> on the unfinished redactions of a stream.</summary>
internal sealed class ForceRedactionsQuery(PartitionId partition, string stream) : FlagRpc(Number, partition)
{
    public const RpcKind Number = (RpcKind)142;

    public override bool Writes => true;

    protected override string Argument => stream;

    public static ForceRedactionsQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadText());

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        owner.Router.OwnerOf(Partition); // its stores are open
        var store = new RemovalStore(owner.Removals.Host.Storage.Value!.Coordinator, owner.Map);
        foreach (var order in await store.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (order.Kind != RedactionPlan.Kind || !RedactionPlan.Parse(order.Content).Streams.Contains(stream))
                continue;
            var stored = await owner.Removals.Host.Running.Level.RefreshAsync(cancellationToken).ConfigureAwait(false);
            BookLevels.Require(stored.Level, BookLevels.V07, "Forcing an unfinished redaction");
            await owner.Removals.TryPlaceAsync(order with { Force = true }, cancellationToken).ConfigureAwait(false);
        }
        return true;
    }
}
