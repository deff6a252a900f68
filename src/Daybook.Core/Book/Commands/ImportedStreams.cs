using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>Appends events exactly as another book stored them. The book must own their partition and have no aggregates.</summary>
internal static class ImportedStreams
{
    /// <summary>Appends consecutive events of one stream at their versions, with their tags. It does not write to the other streams that
    /// the tags name.</summary>
    public static ValueTask<Outcome> AppendAsync(
        IPartitionClient partitions, IReadOnlyList<RecordedEvent> events, CommandId id, CommandOptions options)
    {
        var (stream, given) = (events[0].Stream, RequestCheck.Command(id, options));
        EventData[] bodies = [.. events.Select(e => new EventData(e.Type, e.Data) { ContentType = e.ContentType })];
        RequestCheck.Events(bodies, int.MaxValue); // the partition limits the size of the record
        var encoder = EncoderPool.Take();
        foreach (var e in events)
        {
            if (e.ContentType is not null || e.Tags is not null)
                EventAttributes.Write(encoder, e.ContentType, e.Tags?.ToArray());
            var start = StoredEvent.Begin(encoder, e.Type);
            encoder.WriteRaw(e.Data.Span);
            StoredEvent.End(encoder, start);
        }
        var expected = ExpectedVersion.Exactly(new StreamVersion(events[0].Version.Value - 1));
        return partitions.SendAsync(
            new RawAppend(stream, expected, encoder, events.Count, CommandFingerprint.Of(stream, bodies), id, given));
    }
}
