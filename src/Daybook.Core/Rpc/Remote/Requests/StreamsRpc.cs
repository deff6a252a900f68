using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Some streams of a partition.</summary>
/// <param name="partition">The partition.</param>
/// <param name="prefix">What their names begin with.</param>
/// <param name="from">The default, or what the page before has named.</param>
internal sealed class StreamsRpc(PartitionId partition, string prefix, ListCursor from)
    : RpcRequest<StreamPage>(RpcKind.Streams, partition)
{
    private const int LeastStreamBytes = 11;

    public override bool Writes => false;

    public override RequestClass Class => RequestClass.Application;

    public override bool MayBeSlow => true;

    public static StreamsRpc Read(ref RecordDecoder decoder)
    {
        var partition = new PartitionId(decoder.ReadCount());
        var prefix = decoder.ReadText();
        decoder.ReadCount(); // unused
        return new(partition, prefix, new ListCursor(ReadAfter(ref decoder)));
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(prefix);
        encoder.WriteVarint(0);
        if (from.After is not null)
            encoder.WriteText(from.After);
    }

    public override ValueTask<StreamPage> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.ListStreamsAsync(Partition, prefix, from, cancellationToken);

    public override StreamPage ReadResponse(ref RecordDecoder decoder)
    {
        var epoch = new Epoch(decoder.ReadVarint());
        decoder.ReadCount(); // unused
        var streams = new StreamSummary[decoder.ReadCountOf(LeastStreamBytes)];
        for (var i = 0; i < streams.Length; i++)
        {
            var (stream, version, time) = (decoder.ReadStream(), new StreamVersion(decoder.ReadVarint()), decoder.ReadTime());
            streams[i] = new StreamSummary(stream, version, time.Ticks == 0 ? null : time);
        }
        return new StreamPage(epoch, streams, new ListCursor(ReadAfter(ref decoder)));
    }

    protected override void WriteResponse(RecordEncoder encoder, StreamPage response)
    {
        encoder.WriteVarint(response.Epoch.Value);
        encoder.WriteVarint(0);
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

    private static string? ReadAfter(ref RecordDecoder decoder) => decoder.AtEnd ? null : decoder.ReadText();
}
