using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>The state of an aggregate at its last snapshot, even while a transaction has locked it. It is sent only to an owner that has
/// answered with a <see cref="ForeignState.IsInexact"/> state.</summary>
internal sealed class SnapshotStateRpc(PartitionId partition, StreamId stream, AggregateModel model)
    : RpcRequest<StreamState>(RpcKind.SnapshotState, partition)
{
    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static SnapshotStateRpc Read(ref RecordDecoder decoder, BookModel model)
    {
        var partition = new PartitionId(decoder.ReadCount());
        var stream = decoder.ReadStream();
        return new SnapshotStateRpc(partition, stream, model.KnownAggregateOf(stream));
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(stream.Value);
    }

    public override async ValueTask<StreamState> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var (partition, view) = await owner.LookAsync(new ReadRequest(stream, null) { SkipsLock = true }, cancellationToken)
            .ConfigureAwait(false);
        var kept = await partition.Reads.FoldAsync(stream.Value, view, model, view.SnapshotVersion, cancellationToken)
            .ConfigureAwait(false);
        return new StreamState(kept, view.SnapshotVersion);
    }

    public override StreamState ReadResponse(ref RecordDecoder decoder)
    {
        var version = decoder.ReadVarint();
        return new StreamState(SentState.Read(ref decoder, model), version);
    }

    protected override void WriteResponse(RecordEncoder encoder, StreamState response)
    {
        encoder.WriteVarint(response.Version);
        SentState.Write(encoder, model, response.State);
    }
}
