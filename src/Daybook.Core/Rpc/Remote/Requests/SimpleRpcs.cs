using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>A request whose response has no content. Its result is always true.</summary>
internal abstract class ActionRpc(RpcKind kind, PartitionId partition) : RpcRequest<bool>(kind, partition)
{
    public sealed override bool ReadResponse(ref RecordDecoder decoder) => true;

    protected sealed override void WriteResponse(RecordEncoder encoder, bool response)
    {
    }
}

/// <summary>A request whose response is one byte for yes or no.</summary>
internal abstract class FlagRpc(RpcKind kind, PartitionId partition) : RpcRequest<bool>(kind, partition)
{
    public sealed override bool ReadResponse(ref RecordDecoder decoder) => decoder.ReadByte() != 0;

    protected sealed override void WriteResponse(RecordEncoder encoder, bool response) => encoder.WriteByte(response ? (byte)1 : (byte)0);
}

/// <summary>A request whose response is JSON.</summary>
internal abstract class JsonRpc<TResponse>(RpcKind kind, PartitionId partition, JsonTypeInfo<TResponse> contract)
    : RpcRequest<TResponse>(kind, partition)
{
    public sealed override TResponse ReadResponse(ref RecordDecoder decoder)
    {
        try
        {
            return JsonSerializer.Deserialize(decoder.ReadBytes(), contract) ?? throw new JsonException("It is null.");
        }
        catch (JsonException e)
        {
            throw new DaybookException(ErrorCode.Corrupted, $"The response to a {GetType().Name} is damaged: {e.Message}", e);
        }
    }

    protected sealed override void WriteResponse(RecordEncoder encoder, TResponse response) =>
        encoder.WriteBytes(JsonSerializer.SerializeToUtf8Bytes(response, contract));
}
