using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.ReadHistoryAsync"/>
internal sealed class HistoryRpc(PartitionId partition, StreamId stream, long from, long to)
    : RpcRequest<List<RecordedEvent>>(RpcKind.History, partition)
{
    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static HistoryRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadStream(), decoder.ReadVarint(), decoder.ReadVarint());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(stream.Value);
        encoder.WriteVarint(from);
        encoder.WriteVarint(to);
    }

    public override ValueTask<List<RecordedEvent>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.ReadHistoryAsync(stream, from, to, cancellationToken);

    public override List<RecordedEvent> ReadResponse(ref RecordDecoder decoder) => EventsRpc.ReadPage(ref decoder, Partition, stream);

    protected override void WriteResponse(RecordEncoder encoder, List<RecordedEvent> response) => EventsRpc.WritePage(encoder, response);
}
