using System.Buffers.Binary;
using System.Text;
using Daybook.Messaging.Tests.Brokers;
using KafkaCode = Confluent.Kafka.ErrorCode;

namespace Daybook.Messaging.Tests.Kafka;

/// <summary>A partition of <see cref="FakeKafka"/>: uncompressed batches of records, and the markers that end transactions.</summary>
internal sealed class FakeLog
{
    private const int ProducerAt = 43;

    private readonly List<Batch> _batches = [];
    private readonly List<Batch> _open = [];
    private readonly List<Received> _committed = [];
    private readonly List<(long Producer, long First, long Marker)> _aborted = [];

    internal long End { get; private set; }

    /// <summary>Consumers of committed messages stop before an open transaction.</summary>
    internal long StableEnd => _open.Count > 0 ? _open[0].Offset : End;

    internal IReadOnlyList<Received> Committed => [.. _committed];

    internal (KafkaCode Code, long Offset) Append(byte[] bytes, int maxBytes, bool isCompacted)
    {
        var batch = Parse(bytes, out var lacksKey);
        if (bytes.Length > maxBytes) // UnifiedLog.java: the limit applies to the whole batch
            return (KafkaCode.MsgSizeTooLarge, -1);
        if (isCompacted && lacksKey) // LogValidator.java: one invalid record fails the whole batch
            return (KafkaCode.InvalidRecord, -1);
        // ProducerAppendInfo.java: a resent batch is acknowledged again, and a gap in the sequence is refused
        var earlier = _batches.FindAll(each => each.Messages.Count > 0 && (each.Producer, each.Epoch) == (batch.Producer, batch.Epoch));
        if (earlier.Find(each => each.Sequence == batch.Sequence && each.Messages.Count == batch.Messages.Count) is { } twin)
            return (KafkaCode.NoError, twin.Offset);
        if (batch.Sequence != earlier.Sum(each => each.Messages.Count))
            return (KafkaCode.OutOfOrderSequenceNumber, -1);
        BinaryPrimitives.WriteInt64BigEndian(bytes, End);
        _batches.Add(batch);
        _open.Add(batch);
        End += batch.Messages.Count;
        return (KafkaCode.NoError, batch.Offset);
    }

    internal void EndTransaction(long producer, short epoch, bool commits)
    {
        if (commits)
            _committed.AddRange(_open.SelectMany(batch => batch.Messages));
        else if (_open.Count > 0)
            _aborted.Add((producer, _open[0].Offset, End));
        _open.Clear();
        // EndTransactionMarker.java: one control record, whose key tells a commit from an abort
        var body = new KafkaWriter().Int32(0).Raw(2).Int32(0).Int16(0x30).Int32(0).Int64(0).Int64(0).Int64(producer).Int16(epoch).Int32(-1)
            .Int32(1).Raw(32, 0, 0, 0, 8).Int32(commits ? 1 : 0).Raw(12, 0, 0, 0, 0, 0, 0, 0);
        _batches.Add(new Batch(End, producer, epoch, -1, [], new KafkaWriter().Int64(End).Sized(body.ToArray()).ToArray()));
        End++;
    }

    /// <summary>Returns aborted records too, with the list that lets the client drop them.</summary>
    internal KafkaWriter Fetch(long from, KafkaWriter response)
    {
        var aborted = _aborted.FindAll(each => each.Marker >= from);
        response.Code(KafkaCode.NoError).Int64(End).Int64(StableEnd).Int32(aborted.Count);
        foreach (var (producer, first, _) in aborted)
            response.Int64(producer).Int64(first);
        return response.Sized([.. _batches.Where(each => each.Offset + Math.Max(1, each.Messages.Count) > from && each.Offset < StableEnd)
            .SelectMany(each => each.Bytes)]);
    }

    private Batch Parse(byte[] bytes, out bool lacksKey)
    {
        var reader = new KafkaReader(bytes, ProducerAt);
        var batch = new Batch(End, reader.Int64(), reader.Int16(), reader.Int32(), [], bytes);
        lacksKey = false;
        for (var records = reader.Int32(); records > 0; records--)
        {
            var record = new KafkaReader(reader.Field()!, start: 1);
            record.Signed(); // time
            record.Signed(); // offset
            lacksKey |= record.Field() is null;
            var body = record.Field() ?? [];
            var headers = new Dictionary<string, string>();
            for (var count = record.Signed(); count > 0; count--)
                headers[Encoding.UTF8.GetString(record.Field()!)] = Encoding.UTF8.GetString(record.Field()!);
            batch.Messages.Add(new Received(headers, body));
        }
        return batch;
    }

    private sealed record Batch(long Offset, long Producer, short Epoch, int Sequence, List<Received> Messages, byte[] Bytes);
}
