using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Daybook.Core.Common;

/// <summary>A growing buffer with the primitive encodings of the journal format: little-endian, LEB128 varints,
/// length-prefixed UTF-8.</summary>
internal sealed class RecordEncoder(int initialCapacity = 16 * 1024) : IBufferWriter<byte>, IDisposable
{
    private byte[] _buffer = BufferPool<byte>.Instance.Rent(initialCapacity);

    public int Length { get; private set; }

    public int Capacity => _buffer.Length;

    /// <summary>The journal features that the written bytes use.</summary>
    public EntryFeatures Features { get; private set; }

    public ReadOnlyMemory<byte> WrittenMemory => _buffer.AsMemory(0, Length);

    public ReadOnlySpan<byte> WrittenSpan => _buffer.AsSpan(0, Length);

    /// <summary>Drops everything after <paramref name="length"/>: a record that could not be finished leaves no trace.</summary>
    public void Rewind(int length)
    {
        Length = length;
        if (length == 0)
            Features = EntryFeatures.None;
    }

    /// <summary>Notes features that the next bytes use.</summary>
    public void Require(EntryFeatures features) => Features |= features;

    public void Advance(int count) => Length += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 256));
        return _buffer.AsMemory(Length);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 256));
        return _buffer.AsSpan(Length);
    }

    public Span<byte> Slice(int start, int length) => _buffer.AsSpan(start, length);

    public void WriteByte(byte value)
    {
        Reserve(1);
        _buffer[Length++] = value;
    }

    public void WriteInt32(int value)
    {
        Reserve(4);
        BinaryPrimitives.WriteInt32LittleEndian(_buffer.AsSpan(Length), value);
        Length += 4;
    }

    public void WriteInt64(long value)
    {
        Reserve(8);
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.AsSpan(Length), value);
        Length += 8;
    }

    public void WriteGuid(Guid value)
    {
        Reserve(16);
        value.TryWriteBytes(_buffer.AsSpan(Length));
        Length += 16;
    }

    public void WriteVarint(long value)
    {
        Reserve(10);
        var (buffer, at, rest) = (_buffer, Length, (ulong)value);
        for (; rest >= 0x80; rest >>= 7)
            buffer[at++] = (byte)(rest | 0x80);
        buffer[at] = (byte)rest;
        Length = at + 1;
    }

    public void WriteText(ReadOnlySpan<char> value)
    {
        Reserve(10 + (value.Length * 3));
        if (value.Length <= 42)
        {
            // At most 126 bytes: the length fits one byte, written once the text is.
            var written = Encoding.UTF8.GetBytes(value, _buffer.AsSpan(Length + 1));
            _buffer[Length] = (byte)written;
            Length += 1 + written;
            return;
        }
        WriteVarint(Encoding.UTF8.GetByteCount(value));
        Length += Encoding.UTF8.GetBytes(value, _buffer.AsSpan(Length));
    }

    public void WriteBytes(ReadOnlySpan<byte> value)
    {
        WriteVarint(value.Length);
        WriteRaw(value);
    }

    public void WriteRaw(ReadOnlySpan<byte> value)
    {
        Reserve(value.Length);
        value.CopyTo(_buffer.AsSpan(Length));
        Length += value.Length;
    }

    public void WriteOptionalText(string? value)
    {
        WriteByte(value is null ? (byte)0 : (byte)1);
        if (value is not null)
            WriteText(value);
    }

    public void WriteLocation(Location location)
    {
        WriteVarint(location.Byte);
        if (location.IsNone)
            return;
        WriteVarint(location.Ledger.Value);
        WriteVarint(location.Entry);
    }

    public void WriteTransaction(TransactionId transaction)
    {
        WriteVarint(transaction.Coordinator.Value);
        WriteVarint(transaction.CoordinatorEpoch.Value);
        WriteVarint(transaction.Number);
    }

    /// <summary>Writes a length field to be filled in by <see cref="EndLength"/>.</summary>
    /// <returns>Its place.</returns>
    public int BeginLength()
    {
        WriteInt32(0);
        return Length - 4;
    }

    public void EndLength(int place) =>
        BinaryPrimitives.WriteInt32LittleEndian(_buffer.AsSpan(place), Length - place - 4);

    public void Dispose()
    {
        var buffer = _buffer;
        _buffer = [];
        Length = 0;
        if (buffer.Length > 0)
            BufferPool<byte>.Instance.Return(buffer);
    }

    private void Reserve(int count)
    {
        if (_buffer.Length - Length >= count)
            return;
        var larger = BufferPool<byte>.Instance.Rent(Math.Max(_buffer.Length * 2, Length + count));
        _buffer.AsSpan(0, Length).CopyTo(larger);
        BufferPool<byte>.Instance.Return(_buffer);
        _buffer = larger;
    }
}
