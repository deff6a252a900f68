using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Daybook.Core.Log;

/// <summary>What the index needs to know of a command id.</summary>
/// <param name="Hash">Its hash under the key of the index. Clients do not know that key, so they cannot choose ids that collide.</param>
/// <param name="Time">The Unix time in milliseconds that a version 7 id begins with; -1 for any other id.</param>
internal readonly record struct CommandKey(ulong Hash, long Time)
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static CommandKey Of(CommandId id, long key)
    {
        var guid = id.Value; // three little-endian fields come first; swapping them in a register is faster than in memory
        var bytes = BitConverter.IsLittleEndian ? MemoryMarshal.AsBytes(new ReadOnlySpan<Guid>(in guid)) : guid.ToByteArray();
        var (fields, low) = (BinaryPrimitives.ReadUInt64LittleEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]));
        var high = fields << 32 | (fields >> 16 & 0xFFFF0000) | fields >> 48;
        return new CommandKey(Mix(Mix(high ^ (ulong)key) ^ low), (high >> 12 & 0xF) == 7 ? (long)(high >> 16) : -1);
    }

    /// <summary>The finalizer of SplitMix64.</summary>
    public static ulong Mix(ulong value)
    {
        value = (value ^ value >> 30) * 0xBF58476D1CE4E5B9;
        value = (value ^ value >> 27) * 0x94D049BB133111EB;
        return value ^ value >> 31;
    }
}

/// <summary>
/// Which ids a run may have. A fresh time-ordered id is later than all of them, so it is found to be new without a filter or a read.
/// </summary>
/// <param name="Least">The earliest time in a version 7 id.</param>
/// <param name="Greatest">The latest; less than <paramref name="Least"/> if there is none.</param>
/// <param name="Random">Whether there are ids of other versions.</param>
/// <param name="Early">Whether there are version 7 ids from a clock that was ahead. They would spoil the range, so it omits them.</param>
internal readonly record struct IdRange(long Least, long Greatest, bool Random, bool Early)
{
    private const long MostAheadMilliseconds = 60_000;

    public static IdRange Empty => new(1L << 48, 0, false, false);

    /// <summary>Whether new ids fall into it, so that only a filter or a read rules them out.</summary>
    internal bool IsUnordered => Random || Early;

    public bool MayContain(CommandKey id) => id.Time < 0 ? Random : Early || (id.Time >= Least && id.Time <= Greatest);

    /// <param name="id">An id.</param>
    /// <param name="recorded">The time of its record, in Unix milliseconds.</param>
    public IdRange With(CommandKey id, long recorded) =>
        id.Time < 0 ? this with { Random = true }
        : id.Time > recorded + MostAheadMilliseconds ? this with { Early = true }
        : this with { Least = Math.Min(Least, id.Time), Greatest = Math.Max(Greatest, id.Time) };

    public IdRange With(IdRange other) =>
        new(Math.Min(Least, other.Least), Math.Max(Greatest, other.Greatest), Random || other.Random, Early || other.Early);
}
