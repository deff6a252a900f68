using System.Buffers;
using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Operations;

namespace Daybook.Core.Features;

/// <summary>Reads aggregates of a stored book as of a time. Other processes may be writing its journals.</summary>
/// <param name="source">Replays the partitions.</param>
/// <param name="map">Knows which has which stream.</param>
internal sealed class StoredAsOf(StoredSource source, PartitionMap map)
{
    /// <summary>The partition of each stream as it is now; null for one that never had an owner.</summary>
    public async Task<StoredPartition?[]> ReplayAsync(StreamId[] streams, CancellationToken cancellationToken)
    {
        var replayed = new Dictionary<PartitionId, StoredPartition?>();
        foreach (var stream in streams.DistinctBy(stream => map.Of(stream)))
            replayed[map.Of(stream)] = await source.ReplayAsync(stream, cancellationToken).ConfigureAwait(false);
        return Array.ConvertAll(streams, stream => replayed[map.Of(stream)]);
    }

    /// <param name="streams">The aggregates.</param>
    /// <param name="folded">For each, its partition, its head there and its fold.</param>
    /// <param name="time">The time.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async Task<AsOfReport> ReadAsync(StreamId[] streams, (StoredPartition Partition, StreamView View, AggregateModel Model)[] folded,
        DateTimeOffset time, CancellationToken cancellationToken)
    {
        // A second replay shows the other parts of all transactions that the first has seen, as committed or as prepared.
        var later = streams.Length == 1 ? [] : await ReplayAsync(streams, cancellationToken).ConfigureAwait(false);
        var cut = new AsOfCut(streams.Length,
            (i, point) => AsOfReader.Of(folded[i].Partition).FoldAsync(
                streams[i].Value, folded[i].View, folded[i].Model, point, null, cancellationToken),
            (i, point) => ListAsync(later[i]!, streams[i], point, cancellationToken));
        var states = await cut.ReadAsync(AsOfPoint.At(time, TimeProvider.System.GetUtcNow())).ConfigureAwait(false);
        return new AsOfReport(time, [.. states.Select((past, i) =>
            new AsOfRow(streams[i].Value, past.Version, past.Present, TextOf(folded[i].Model, past.State)))]);
    }

    /// <summary>What <see cref="AsOfReader.ListAsync"/> finds, and after it what is only prepared for the stream.</summary>
    private static async ValueTask<List<DatedRecord>> ListAsync(
        StoredPartition partition, StreamId stream, AsOfPoint point, CancellationToken cancellationToken)
    {
        var view = await partition.ViewOfAsync(stream, cancellationToken).ConfigureAwait(false);
        var records = await AsOfReader.Of(partition).ListAsync(stream.Value, view, point, cancellationToken).ConfigureAwait(false);
        foreach (var prepared in partition.Prepared.Where(each => Array.Exists(each.Writes, write => write.Stream == stream)))
        {
            var entry = await new RecordReader(partition.Journal).EntryAsync(prepared.At, cancellationToken).ConfigureAwait(false);
            var command = entry.RecordAt(prepared.At.Byte).Read().Command;
            records.Add(new DatedRecord(long.MaxValue, command.Id, command.Ticks, entry.IsBelowLevel03 ? JournalClock.Tolerance.Ticks : 0));
        }
        return records;
    }

    private static string? TextOf(AggregateModel model, object? kept)
    {
        if (kept is null)
            return null;
        var json = new ArrayBufferWriter<byte>();
        model.Form.WriteUnchecked(kept, json);
        return StoredText.Of(JsonElement.Parse(json.WrittenSpan));
    }
}
