using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Daybook;

/// <summary>Computes CRC-32C checksums, which detect corrupted data. It uses hardware acceleration where available.</summary>
/// <remarks>
/// This is the Castagnoli CRC of iSCSI and RFC 3720 B.4: reflected polynomial 0x82F63B78, initial value and final XOR all ones.
/// </remarks>
public static class Crc32C
{
    private const int LaneBytes = 256;

    /// <summary>x^(8n − 33) modulo the polynomial, for the n bytes of one lane and of two: a product with it, reduced, is the checksum
    /// moved over that many zeros.</summary>
    private const ulong OverOneLane = 0xB9E02B86, OverTwoLanes = 0xDD7E3B0C;

    /// <summary>Computes the CRC-32C checksum of the given bytes. Empty input gives 0.</summary>
    public static uint Compute(ReadOnlySpan<byte> data) => Append(0, data);

    /// <summary>Extends the checksum <paramref name="crc"/> of earlier bytes with <paramref name="data"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)] // a store is opened before the runtime would find it worth optimizing
    public static uint Append(uint crc, ReadOnlySpan<byte> data)
    {
        crc = ~crc;
        ref var at = ref MemoryMarshal.GetReference(data);
        var length = data.Length;
        var i = 0;
        for (; Pclmulqdq.IsSupported && i <= length - (3 * LaneBytes); i += 3 * LaneBytes)
            crc = AppendLanes(crc, ref Unsafe.Add(ref at, i));
        for (; i <= length - 8; i += 8)
            crc = BitOperations.Crc32C(crc, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, i)));
        for (; i < length; i++)
            crc = BitOperations.Crc32C(crc, Unsafe.Add(ref at, i));
        return ~crc;
    }

    /// <summary>Goes over three lanes side by side: the instruction takes three cycles, but one can begin in each.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static uint AppendLanes(uint crc, ref byte at)
    {
        var (first, second, third) = (crc, 0u, 0u);
        for (var i = 0; i < LaneBytes; i += 8)
        {
            first = BitOperations.Crc32C(first, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, i)));
            second = BitOperations.Crc32C(second, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, i + LaneBytes)));
            third = BitOperations.Crc32C(third, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, i + (2 * LaneBytes))));
        }
        return BitOperations.Crc32C(0, Product(first, OverTwoLanes) ^ Product(second, OverOneLane)) ^ third;
    }

    private static ulong Product(ulong left, ulong right) =>
        Pclmulqdq.CarrylessMultiply(Vector128.CreateScalar(left), Vector128.CreateScalar(right), 0).ToScalar();
}
