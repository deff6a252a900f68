using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Reads a page of a stream as projections get it, also of a deleted aggregate. It is sent from level 0.7.0 on.</summary>
/// <param name="partition">The stream's partition.</param>
/// <param name="stream">The stream.</param>
/// <param name="from">The first version.</param>
/// <param name="isByRecord">False to give a participant's events the position of their prepared record.</param>
internal sealed class StreamReplayQuery(PartitionId partition, StreamId stream, long from, bool isByRecord)
    : RpcRequest<List<RecordedEvent>>(Number, partition)
{
    public const RpcKind Number = (RpcKind)160;

    private const int PageEvents = 512, PageBytes = 1 << 20;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static StreamReplayQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadStream(), Math.Max(1, decoder.ReadVarint()), decoder.ReadByte() == 1);

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(stream.Value);
        encoder.WriteVarint(from);
        encoder.WriteByte(isByRecord ? (byte)1 : (byte)0);
    }

    public override ValueTask<List<RecordedEvent>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync(ReadAsync, owner, cancellationToken);

    public override List<RecordedEvent> ReadResponse(ref RecordDecoder decoder) => EventsRpc.ReadPage(ref decoder, Partition, stream);

    protected override void WriteResponse(RecordEncoder encoder, List<RecordedEvent> response) => EventsRpc.WritePage(encoder, response);

    private async ValueTask<List<RecordedEvent>> ReadAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var (local, view) = await owner.LookAsync(new ReadRequest(stream, null) { ShowsDeleted = true }, cancellationToken)
            .ConfigureAwait(false);
        var events = isByRecord
            ? local.Reads.Streams.ForwardsAsync(stream.Value, view, from, cancellationToken)
            : local.Reads.Streams.ByCommandAsync(stream.Value, view, from, cancellationToken);
        var page = new List<RecordedEvent>();
        var bytes = 0L;
        await foreach (var recorded in events.ConfigureAwait(false))
        {
            page.Add(recorded);
            bytes += recorded.Data.Length;
            if (page.Count >= PageEvents || bytes >= PageBytes)
                break;
        }
        return page;
    }
}
