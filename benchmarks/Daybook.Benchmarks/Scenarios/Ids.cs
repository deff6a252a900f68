using System.Buffers.Binary;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>Unique ids from a counter, spread over the key space by a multiplication.</summary>
internal static class Ids
{
    private static readonly long s_started = Environment.TickCount64;
    private static readonly long s_toUnixTime = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - s_started;
    private static long s_last;

    /// <summary>An id of version 4, which a book must take for random.</summary>
    public static Guid Next() => Make(s_started << 16 | 0x4000);

    /// <summary>An id of version 7, which begins with the time.</summary>
    public static Guid NextTimeOrdered() => Make((Environment.TickCount64 + s_toUnixTime) << 16 | 0x7000);

    private static Guid Make(long high)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteInt64BigEndian(bytes, high);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], (ulong)Interlocked.Increment(ref s_last) * 0x9E3779B97F4A7C15);
        return new Guid(bytes, bigEndian: true);
    }
}
