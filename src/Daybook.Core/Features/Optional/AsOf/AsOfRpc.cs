using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>The state of an aggregate as of a time. It may arrive as a <see cref="ForeignState"/>.</summary>
internal sealed class AsOfRpc(PartitionId partition, StreamId stream, AggregateModel model, AsOfPoint point)
    : RpcRequest<PastState>(RpcKind.AsOf, partition)
{
    public override bool Writes => false;

    public override RequestClass Class => RequestClass.Application;

    public override bool MayBeSlow => true;

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: no aggregate has such streams here.</exception>
    public static AsOfRpc Read(ref RecordDecoder decoder, BookModel model)
    {
        var (partition, stream) = (new PartitionId(decoder.ReadCount()), decoder.ReadStream());
        return new AsOfRpc(partition, stream, model.KnownAggregateOf(stream), AsOfPoint.Read(ref decoder));
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(stream.Value);
        point.Write(encoder);
    }

    public override async ValueTask<PastState> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var (local, view) = await owner.LookAsync(new ReadRequest(stream, null), cancellationToken).ConfigureAwait(false);
        var past = await owner.Router.Closing.EndsAsync<AsOfPoint, PastState>(
            async (at, token) => (PastState)(await local.Reads.WatchAsync(async watch => await AsOfReader.Of(local)
                .FoldAsync(stream.Value, view, model, at, watch, token).ConfigureAwait(false)).ConfigureAwait(false))!,
            point, cancellationToken).ConfigureAwait(false);
        return past with { State = await owner.OpenAsync(local, stream, model, past.State, cancellationToken).ConfigureAwait(false) };
    }

    public override PastState ReadResponse(ref RecordDecoder decoder) =>
        new(decoder.ReadVarint(), model.Form.Open(SentState.ReadResponse(ref decoder, model)), decoder.ReadVarint());

    protected override void WriteResponse(RecordEncoder encoder, PastState response)
    {
        encoder.WriteVarint(response.Version);
        SentState.WriteResponse(encoder, model, model.Form.Keep(response.State));
        encoder.WriteVarint(response.Present);
    }
}
