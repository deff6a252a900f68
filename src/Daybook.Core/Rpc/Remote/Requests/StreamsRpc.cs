using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Some streams of a partition.</summary>
/// <param name="partition">The partition.</param>
/// <param name="prefix">What their names begin with.</param>
/// <param name="from">The default, or what the page before has named. A name comes last.</param>
internal sealed class StreamsRpc(PartitionId partition, string prefix, ListCursor from)
    : RpcRequest<StreamPage>(RpcKind.Streams, partition)
{
    private const int LeastStreamBytes = 11;

    public override bool Writes => false;

    public override RequestClass Class => RequestClass.Application;

    public override bool MayBeSlow => true;

    public static StreamsRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadText(), ReadCursor(decoder.ReadCount(), ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(prefix);
        encoder.WriteVarint(from.Place);
        if (from.After is not null)
            encoder.WriteText(from.After);
    }

    public override ValueTask<StreamPage> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.ListStreamsAsync(Partition, prefix, from, cancellationToken);

    public override StreamPage ReadResponse(ref RecordDecoder decoder)
    {
        var (epoch, next) = (new Epoch(decoder.ReadVarint()), decoder.ReadCount());
        var streams = new StreamSummary[decoder.ReadCountOf(LeastStreamBytes)];
        for (var i = 0; i < streams.Length; i++)
        {
            var (stream, version, time) = (decoder.ReadStream(), new StreamVersion(decoder.ReadVarint()), decoder.ReadTime());
            streams[i] = new StreamSummary(stream, version, time.Ticks == 0 ? null : time);
        }
        return new StreamPage(epoch, streams, ReadCursor(next, ref decoder));
    }

    protected override void WriteResponse(RecordEncoder encoder, StreamPage response)
    {
        encoder.WriteVarint(response.Epoch.Value);
        encoder.WriteVarint(response.Next.Place);
        encoder.WriteVarint(response.Streams.Count);
        foreach (var (stream, version, time) in response.Streams)
        {
            encoder.WriteText(stream.Value);
            encoder.WriteVarint(version.Value);
            encoder.WriteInt64(time?.UtcTicks ?? 0);
        }
        if (response.Next.After is not null)
            encoder.WriteText(response.Next.After);
    }

    private static ListCursor ReadCursor(int place, ref RecordDecoder decoder) =>
        new(decoder.AtEnd ? null : decoder.ReadText()) { Place = place };
}
