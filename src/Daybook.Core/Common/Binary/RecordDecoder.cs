using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Text;

namespace Daybook.Core.Common;

/// <summary>Reads what <see cref="RecordEncoder"/> wrote. Any overrun is reported as damage, never read past.</summary>
/// <remarks>A takeover ends before the runtime would optimize it. So its loops are compiled optimized from the start, and what they call
/// for each record is inlined into them. Error texts are built apart, which keeps those methods small.</remarks>
internal ref struct RecordDecoder(ReadOnlySpan<byte> data)
{
    private readonly ReadOnlySpan<byte> _data = data;

    public int Position { get; private set; }

    public readonly bool AtEnd => Position == _data.Length;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte ReadByte() => Position < _data.Length ? _data[Position++] : throw Overrun(1);

    public int ReadInt32() => BinaryPrimitives.ReadInt32LittleEndian(Take(4));

    public long ReadInt64() => BinaryPrimitives.ReadInt64LittleEndian(Take(8));

    public Guid ReadGuid() => new(Take(16));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long ReadVarint()
    {
        ulong value = 0;
        for (var shift = 0; shift < 64; shift += 7)
        {
            var b = ReadByte();
            value |= (ulong)(b & 0x7F) << shift;
            if (b < 0x80)
                return (long)value;
        }
        throw Damaged("a number of more than ten bytes");
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int ReadCount()
    {
        var value = ReadVarint();
        return value is >= 0 and <= int.MaxValue ? (int)value : throw NoCount(value);
    }

    /// <summary>A count of items that take at least the given number of bytes each, so that damage never asks for more memory than the
    /// record has bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int ReadCountOf(int leastBytes)
    {
        var count = ReadCount();
        return (long)count * leastBytes <= _data.Length - Position ? count : throw TooMany(count);
    }

    public DateTimeOffset ReadTime()
    {
        var ticks = ReadInt64();
        return ticks >= 0 && ticks <= DateTime.MaxValue.Ticks ? new DateTimeOffset(ticks, TimeSpan.Zero)
            : throw Damaged($"the time {ticks}");
    }

    public StreamId ReadStream() => StreamOf(ReadBytes());

    /// <summary>The stream of a name that was read.</summary>
    public static StreamId StreamOf(ReadOnlySpan<byte> utf8)
    {
        try
        {
            return new StreamId(Encoding.UTF8.GetString(utf8));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            throw new DaybookException(ErrorCode.Corrupted, $"A journal record is damaged: {e.Message}", e);
        }
    }

    public ReadOnlySpan<byte> ReadBytes() => Take(ReadCount());

    public string ReadText() => Encoding.UTF8.GetString(ReadBytes());

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Location ReadLocation()
    {
        var place = ReadCount();
        return place == 0 ? Location.None : new Location(new LedgerId(ReadVarint()), (uint)ReadVarint(), place);
    }

    public TransactionId ReadTransaction() => new(new PartitionId(ReadCount()), new Epoch(ReadVarint()), ReadVarint());

    public void Skip(int count) => Take(count);

    public ReadOnlySpan<byte> ReadRaw(int count) => Take(count);

    /// <summary>What <see cref="RecordEncoder.BeginLength"/> and <see cref="RecordEncoder.EndLength"/> enclose.</summary>
    public ReadOnlySpan<byte> ReadBlock() => Take(ReadInt32());

    /// <summary>What was read from a position on.</summary>
    public readonly ReadOnlySpan<byte> Since(int start) => _data[start..Position];

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> Take(int count)
    {
        if (count < 0 || count > _data.Length - Position)
            throw Overrun(count);
        var taken = _data.Slice(Position, count);
        Position += count;
        return taken;
    }

    private readonly DaybookException NoCount(long value) => Damaged($"the count {value}");

    private readonly DaybookException TooMany(int count) => Damaged($"{count} items in {_data.Length - Position} bytes");

    private readonly DaybookException Overrun(int count) => Damaged($"{count} bytes wanted where {_data.Length - Position} are left");

    private readonly DaybookException Damaged(string what) =>
        new(ErrorCode.Corrupted, $"A journal record is damaged at byte {Position}: {what}.");
}
