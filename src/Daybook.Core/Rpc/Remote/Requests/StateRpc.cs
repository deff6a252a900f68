using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>The state of an aggregate. It travels in its stored form, and may arrive as a <see cref="ForeignState"/>.</summary>
internal sealed class StateRpc(PartitionId partition, StreamId stream, AggregateModel model, StreamVersion? at)
    : RpcRequest<(StreamVersion Version, object? State)>(RpcKind.State, partition)
{
    public override bool Writes => false;

    public override RequestClass Class => RequestClass.Application;

    /// <summary>The owner caches the present state, so a repeated read finds it. An earlier one is folded for each read.</summary>
    public override bool MayBeSlow => at is not null;

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: no aggregate has such streams here.</exception>
    public static StateRpc Read(ref RecordDecoder decoder, BookModel model)
    {
        var (partition, stream, at) = (new PartitionId(decoder.ReadCount()), decoder.ReadStream(), decoder.ReadVarint());
        return new StateRpc(partition, stream, model.KnownAggregateOf(stream), at == 0 ? null : new StreamVersion(at - 1));
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(stream.Value);
        encoder.WriteVarint(at is { } version ? version.Value + 1 : 0);
    }

    public override ValueTask<(StreamVersion Version, object? State)> ExecuteAsync(LocalPartitionClient owner,
        CancellationToken cancellationToken) =>
        owner.ReadStateAsync(stream, model, at, cancellationToken);

    public override (StreamVersion Version, object? State) ReadResponse(ref RecordDecoder decoder) =>
        (new StreamVersion(decoder.ReadVarint()), model.Form.Open(SentState.ReadResponse(ref decoder, model)));

    protected override void WriteResponse(RecordEncoder encoder, (StreamVersion Version, object? State) response)
    {
        encoder.WriteVarint(response.Version.Value);
        SentState.WriteResponse(encoder, model, model.Form.Keep(response.State));
    }
}
