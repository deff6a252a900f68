using System.Text.Json;
using Daybook.Core.Common;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>Asks the registry of a silo about the subscriptions, for a client.</summary>
internal sealed class SubscriptionsQuery(PartitionId partition, long[] heads)
    : RpcRequest<IReadOnlyList<SubscriptionRow>>(Number, partition)
{
    public const RpcKind Number = (RpcKind)119;

    public override bool Writes => false;

    public static SubscriptionsQuery Read(ref RecordDecoder decoder)
    {
        var (partition, heads) = (new PartitionId(decoder.ReadCount()), new long[decoder.ReadCountOf(1)]);
        for (var i = 0; i < heads.Length; i++)
            heads[i] = decoder.ReadVarint();
        return new(partition, heads);
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(heads.Length);
        foreach (var head in heads)
            encoder.WriteVarint(head);
    }

    public override ValueTask<IReadOnlyList<SubscriptionRow>> ExecuteAsync(
        LocalPartitionClient owner, CancellationToken cancellationToken) =>
        new(owner.Features.Get<RunningRegistry>().DescribeSubscriptionsAsync([.. heads.Take(owner.Map.Count)], cancellationToken));

    public override IReadOnlyList<SubscriptionRow> ReadResponse(ref RecordDecoder decoder)
    {
        try
        {
            return JsonSerializer.Deserialize(decoder.ReadBytes(), PartsJson.Default.IReadOnlyListSubscriptionRow) ?? [];
        }
        catch (JsonException e)
        {
            throw new DaybookException(ErrorCode.Corrupted, $"The list of subscriptions is damaged: {e.Message}", e);
        }
    }

    protected override void WriteResponse(RecordEncoder encoder, IReadOnlyList<SubscriptionRow> response) =>
        encoder.WriteBytes(JsonSerializer.SerializeToUtf8Bytes(response, PartsJson.Default.IReadOnlyListSubscriptionRow));
}
