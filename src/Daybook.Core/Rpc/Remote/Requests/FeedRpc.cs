using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>The next events of a partition, as soon as there are any. When none come for a while, the response has no record.</summary>
/// <param name="partition">The partition.</param>
/// <param name="from">The first record wanted.</param>
/// <param name="most">About how many records are wanted. Fewer come when they are large.</param>
internal sealed class FeedRpc(PartitionId partition, JournalOffset from, int most) : RpcRequest<FeedBatch>(RpcKind.Feed, partition)
{
    private const int MostRecords = 1000;
    private const int EnoughBytes = 1 << 20;

    public override bool Writes => false;

    public RangeFilter? Filter { get; init; }

    public override bool MayBeSlow => true;

    public override bool Waits => true;

    public static FeedRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint()), decoder.ReadCount())
        {
            Filter = RangeFilter.Read(ref decoder),
        };

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(from.Value);
        encoder.WriteVarint(most);
        Filter?.Write(encoder);
    }

    /// <summary>Reads a batch that fits in one response.</summary>
    public override async ValueTask<FeedBatch> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        Enough(await owner.ReadOnAsync(
            Partition, from, (feed, token) => feed.ReadPastCutCommitsAsync(from, Math.Min(most, MostRecords), Filter, token),
            cancellationToken).ConfigureAwait(false));

    public override async ValueTask PollAsync(LocalPartitionClient owner, RecordEncoder response, CancellationToken waitLimit) =>
        WriteResponse(response,
            Enough(await owner.PollFeedAsync(Partition, from, Math.Min(most, MostRecords), Filter, waitLimit).ConfigureAwait(false)));

    public override FeedBatch ReadResponse(ref RecordDecoder decoder)
    {
        var next = new JournalOffset(decoder.ReadVarint());
        var events = SentSteps.ReadEvents(ref decoder, Partition);
        return SentCopies.Read(ref decoder, Partition, new FeedBatch(from, next, events));
    }

    protected override void WriteResponse(RecordEncoder encoder, FeedBatch response)
    {
        encoder.WriteVarint(response.Next.Value);
        SentSteps.WriteEvents(encoder, response.Events);
        SentCopies.Write(encoder, response);
    }

    /// <summary>The first records of a batch that is too large for one response; records are never split.</summary>
    private static FeedBatch Enough(FeedBatch batch)
    {
        var (events, bytes) = (batch.WithCopies ?? batch.Events, 0L);
        for (var i = 0; i < events.Count; i++)
        {
            if (bytes >= EnoughBytes && events[i].Position.Offset > events[i - 1].Position.Offset)
                return TagCopies.Batch(batch.First, events[i].Position.Offset, [.. events.Take(i)])
                    with { HasCutCommit = batch.HasCutCommit, ExpiredStreams = batch.ExpiredStreams };
            bytes += events[i].Data.Length;
        }
        return batch;
    }
}
