using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Some events of a stream, in order.</summary>
/// <param name="partition">The stream's partition.</param>
/// <param name="stream">The stream.</param>
/// <param name="from">The first version; null for the first or last of all.</param>
/// <param name="direction">Whether older or newer ones follow.</param>
/// <param name="most">How many are wanted. Fewer may come when they are large, but one if there is any.</param>
internal sealed class EventsRpc(PartitionId partition, StreamId stream, StreamVersion? from, ReadDirection direction, int most)
    : RpcRequest<List<RecordedEvent>>(RpcKind.Events, partition)
{
    private const int EnoughBytes = 256 * 1024;

    public override bool Writes => false;

    public override RequestClass Class => RequestClass.Application;

    public override bool MayBeSlow => true;

    public static EventsRpc Read(ref RecordDecoder decoder)
    {
        var (partition, stream, from) = (new PartitionId(decoder.ReadCount()), decoder.ReadStream(), decoder.ReadVarint());
        return new EventsRpc(partition, stream, from == 0 ? null : new StreamVersion(from - 1), (ReadDirection)decoder.ReadByte(),
            decoder.ReadCount());
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(stream.Value);
        encoder.WriteVarint(from is { } version ? version.Value + 1 : 0);
        encoder.WriteByte((byte)direction);
        encoder.WriteVarint(most);
    }

    public override async ValueTask<List<RecordedEvent>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var (events, bytes) = (new List<RecordedEvent>(), 0);
        try
        {
            await foreach (var recorded in owner.ReadEventsAsync(stream, from, direction, cancellationToken).ConfigureAwait(false))
            {
                events.Add(recorded);
                bytes += recorded.Data.Length;
                if (events.Count >= most || bytes >= EnoughBytes)
                    break;
            }
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated && events.Count > 0)
        {
            // The reader gets the events that are left, and the error with its next page.
        }
        return events;
    }

    public override List<RecordedEvent> ReadResponse(ref RecordDecoder decoder) => ReadPage(ref decoder, Partition, stream);

    public static List<RecordedEvent> ReadPage(ref RecordDecoder decoder, PartitionId partition, StreamId stream) =>
        [.. decoder.ReadList(SentEvent.LeastBytes, (ref decoder) => SentEvent.Read(ref decoder, partition, stream))];

    public static void WritePage(RecordEncoder encoder, List<RecordedEvent> page) => encoder.WriteList(page, SentEvent.Write);

    protected override void WriteResponse(RecordEncoder encoder, List<RecordedEvent> response) => WritePage(encoder, response);
}
