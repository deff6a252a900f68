using System.Buffers.Binary;
using System.Text;

namespace Daybook.Messaging.Tests.Kafka;

/// <summary>Reads the primitive types of Kafka's protocol.</summary>
internal sealed class KafkaReader(byte[] bytes, int start = 0)
{
    private int _at = start;

    internal byte[] Take(int count) => bytes[_at..(_at += count)];

    internal byte Int8() => bytes[_at++];

    internal short Int16() => BinaryPrimitives.ReadInt16BigEndian(Take(2));

    internal int Int32() => BinaryPrimitives.ReadInt32BigEndian(Take(4));

    internal long Int64() => BinaryPrimitives.ReadInt64BigEndian(Take(8));

    internal string Text() => Encoding.UTF8.GetString(Take(Math.Max(0, (int)Int16())));

    internal int Unsigned()
    {
        var value = 0;
        for (var shift = 0; ; shift += 7)
        {
            var next = Int8();
            value |= (next & 0x7f) << shift;
            if (next < 0x80)
                return value;
        }
    }

    internal int Signed() => Unsigned() is var zigzag && zigzag % 2 == 0 ? zigzag / 2 : -(zigzag + 1) / 2;

    /// <summary>A key, value or header of a record.</summary>
    internal byte[]? Field() => Signed() is >= 0 and var length ? Take(length) : null;

    /// <summary>The start of a list of topics and partitions. An outlet's clients name only one.</summary>
    internal (string Topic, int Partition) Place()
    {
        Int32();
        var topic = Text();
        Int32();
        return (topic, Int32());
    }
}

/// <summary>Writes the primitive types of Kafka's protocol.</summary>
internal sealed class KafkaWriter
{
    private readonly List<byte> _bytes = [];

    internal byte[] ToArray() => [.. _bytes];

    internal KafkaWriter Raw(params ReadOnlySpan<byte> bytes)
    {
        _bytes.AddRange(bytes);
        return this;
    }

    internal KafkaWriter Int16(int value) => Raw((byte)(value >> 8), (byte)value);

    internal KafkaWriter Int32(int value) => Int16(value >> 16).Int16(value);

    internal KafkaWriter Int64(long value) => Int32((int)(value >> 32)).Int32((int)value);

    internal KafkaWriter Text(string value) => Int16(value.Length).Raw(Encoding.ASCII.GetBytes(value));

    internal KafkaWriter Sized(byte[] value) => Int32(value.Length).Raw(value);

    internal KafkaWriter Code(Confluent.Kafka.ErrorCode code) => Int16((int)code);

    internal KafkaWriter Place((string Topic, int Partition) place) => Int32(1).Text(place.Topic).Int32(1).Int32(place.Partition);
}
