using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook;

/// <summary>Encodes what the requests of a rewind have in common.</summary>
internal static class RewindWire
{
    public static OrderKey? ReadPlace(ref RecordDecoder decoder) => decoder.ReadByte() == 0
        ? null
        : new OrderKey(decoder.ReadSequence(), new(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint())));

    public static void WritePlace(RecordEncoder encoder, OrderKey? place)
    {
        encoder.WriteByte(place is null ? (byte)0 : (byte)1);
        if (place is not var (sequence, record))
            return;
        encoder.WriteSequence(sequence);
        encoder.WriteVarint(record.Partition.Value);
        encoder.WriteVarint(record.Offset.Value);
    }

    public static HandledRecord[] ReadAhead(ref RecordDecoder decoder) =>
        decoder.ReadList(leastBytes: 17, (ref decoder) => new HandledRecord(decoder.ReadVarint(), decoder.ReadGuid()));

    public static void WriteAhead(RecordEncoder encoder, IReadOnlyList<HandledRecord> records)
    {
        encoder.WriteVarint(records.Count);
        foreach (var (offset, command) in records)
        {
            encoder.WriteVarint(offset);
            encoder.WriteGuid(command);
        }
    }
}
