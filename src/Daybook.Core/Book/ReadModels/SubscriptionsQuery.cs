using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Common;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>Asks the registry of a silo about the subscriptions, for a client.</summary>
internal sealed class SubscriptionsQuery(PartitionId partition, long[] heads)
    : JsonRpc<IReadOnlyList<SubscriptionRow>>(Number, partition, SubscriptionRowJson.Default.IReadOnlyListSubscriptionRow)
{
    public const RpcKind Number = (RpcKind)119;

    public override bool Writes => false;

    public static SubscriptionsQuery Read(ref RecordDecoder decoder)
    {
        var partition = new PartitionId(decoder.ReadCount());
        var heads = decoder.ReadList(1, (ref decoder) => decoder.ReadVarint());
        return new(partition, heads);
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteList(heads, static (encoder, head) => encoder.WriteVarint(head));
    }

    public override ValueTask<IReadOnlyList<SubscriptionRow>> ExecuteAsync(
        LocalPartitionClient owner, CancellationToken cancellationToken) =>
        new(owner.Features.Get<RunningRegistry>().DescribeSubscriptionsAsync([.. heads.Take(owner.Map.Count)], cancellationToken));
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(IReadOnlyList<SubscriptionRow>))]
internal sealed partial class SubscriptionRowJson : JsonSerializerContext;
