using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>The copies of tagged events in a feed's response, each with its index among all events. They come last and only if there are
/// any: earlier releases neither write nor read them. A further byte marks a batch with <see cref="CutCommits"/>.
/// The sequence numbers of all events follow it, then their ranks, and then the streams with expired events.</summary>
internal static class SentCopies
{
    public static void Write(RecordEncoder encoder, FeedBatch batch)
    {
        var all = batch.WithCopies ?? batch.Events;
        var hasRanks = batch.ExpiredStreams is not null || all.Any(static recorded => recorded.Rank.IsStored);
        var hasNumbers = hasRanks || all.Any(static recorded => recorded.Sequence != SequenceNumber.OfTime(recorded.Metadata.Time));
        if (batch is { WithCopies: null, HasCutCommit: false } && !hasNumbers)
            return;
        encoder.WriteVarint(all.Count - batch.Events.Count);
        foreach (var (index, copy) in all.Index().Where(each => each.Item.IsCopy))
        {
            encoder.WriteVarint(index);
            encoder.WriteText(copy.Stream.Value);
            SentEvent.Write(encoder, copy);
        }
        if (batch.HasCutCommit || hasNumbers)
            encoder.WriteByte(batch.HasCutCommit ? (byte)1 : (byte)0);
        foreach (var recorded in hasNumbers ? all : [])
            encoder.WriteSequence(recorded.Sequence);
        foreach (var recorded in hasRanks ? all : [])
            encoder.WriteRank(recorded);
        if (batch.ExpiredStreams is { } expired)
            encoder.WriteList(expired, static (encoder, stream) => encoder.WriteText(stream.Value));
    }

    /// <summary>Adds the copies that follow the events of a batch.</summary>
    public static FeedBatch Read(ref RecordDecoder decoder, PartitionId partition, FeedBatch batch)
    {
        if (decoder.AtEnd)
            return batch;
        var (all, taken) = (new List<RecordedEvent>(), 0);
        for (var left = decoder.ReadCountOf(SentEvent.LeastBytes); left > 0; left--)
        {
            for (var index = decoder.ReadCount(); all.Count < index && taken < batch.Events.Count; taken++)
                all.Add(batch.Events[taken]);
            var stream = decoder.ReadStream();
            all.Add(SentEvent.Read(ref decoder, partition, stream));
        }
        all.AddRange(batch.Events.Skip(taken));
        var hasCutCommit = !decoder.AtEnd && decoder.ReadByte() == 1;
        for (var i = 0; i < all.Count && !decoder.AtEnd; i++)
            all[i] = all[i] with { Metadata = all[i].Metadata with { Origin = new() { Sequence = decoder.ReadSequence() } } };
        for (var i = 0; i < all.Count && !decoder.AtEnd; i++)
            all[i] = decoder.ReadRank(all[i]);
        var expired = decoder.AtEnd ? null : decoder.ReadList(1, static (ref decoder) => decoder.ReadStream());
        return TagCopies.Batch(batch.First, batch.Next, all) with { HasCutCommit = hasCutCommit, ExpiredStreams = expired };
    }
}
