using Daybook.Coordination;
using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>The record of a subscription. Any process with access to the records can respond; that of some partition is asked.</summary>
internal sealed class SubscriptionRpc(PartitionId partition, string name, RecordChange? change)
    : RpcRequest<CoordinationRecord?>(RpcKind.Subscription, partition)
{
    public override bool Writes => change is not null;

    public static SubscriptionRpc Read(ref RecordDecoder decoder)
    {
        var (partition, name) = (new PartitionId(decoder.ReadCount()), decoder.ReadText());
        return new(partition, name, decoder.ReadByte() switch
        {
            0 => null,
            1 => new RecordChange(decoder.ReadBytes().ToArray(), null),
            _ => new RecordChange(decoder.ReadBytes().ToArray(), decoder.ReadInt64()),
        });
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(name);
        encoder.WriteByte(change switch { null => 0, { Version: null } => 1, _ => 2 });
        if (change is not null)
            encoder.WriteBytes(change.Value.Span);
        if (change?.Version is { } version)
            encoder.WriteInt64(version);
    }

    public override ValueTask<CoordinationRecord?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.RecordAsync(name, change, cancellationToken);

    public override CoordinationRecord? ReadResponse(ref RecordDecoder decoder) =>
        decoder.ReadByte() == 0 ? null : new CoordinationRecord(decoder.ReadText(), decoder.ReadBytes().ToArray(), decoder.ReadInt64());

    protected override void WriteResponse(RecordEncoder encoder, CoordinationRecord? response)
    {
        encoder.WriteByte(response is null ? (byte)0 : (byte)1);
        if (response is null)
            return;
        encoder.WriteText(response.Key);
        encoder.WriteBytes(response.Value.Span);
        encoder.WriteInt64(response.Version);
    }
}
