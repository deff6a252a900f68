using System.Buffers.Binary;
using System.Text;

namespace Daybook.Core.Log;

/// <summary>
/// The keys in a run of heads. That of a head is its stream's name in UTF-8. That of a <see cref="PlaceList"/> is the byte FF, the name,
/// the byte 0, and the list's last version. No name has these two bytes, so the lists follow all heads, in the same order.
/// Last come the keys of <see cref="Milestone"/>s: FF twice, the name, the byte 0, the time and the version.
/// </summary>
internal static class HeadKeys
{
    public const int MostBytes = StreamId.MaxLength * 3 + 3 + MilestoneBytes;

    private const byte PlacesMark = 0xFF;
    private const int MilestoneBytes = 2 * sizeof(long);

    /// <inheritdoc cref="Compare"/>
    public static Comparer<string> Order { get; } = Comparer<string>.Create(Compare);

    /// <summary>Sorts names as their UTF-8 does, which puts surrogate pairs last.</summary>
    public static int Compare(string one, string other)
    {
        var common = one.AsSpan().CommonPrefixLength(other);
        return common == one.Length || common == other.Length ? one.Length - other.Length : Rank(one[common]) - Rank(other[common]);

        static int Rank(char c) => char.IsSurrogate(c) ? c + 0x10000 : c;
    }

    public static bool IsHead(ReadOnlySpan<byte> key) => key[0] != PlacesMark;

    /// <summary>The name in a key of any kind.</summary>
    public static ReadOnlySpan<byte> StreamOf(ReadOnlySpan<byte> key) =>
        IsHead(key) ? key : key[..key.IndexOf((byte)0)].TrimStart(PlacesMark);

    /// <returns>The part of the buffer that has the key.</returns>
    public static ReadOnlySpan<byte> OfHead(string name, Span<byte> buffer) => buffer[..Encoding.UTF8.GetBytes(name, buffer)];

    /// <inheritdoc cref="OfHead"/>
    public static ReadOnlySpan<byte> OfPlaces(string name, long version, Span<byte> buffer)
    {
        var end = 1 + Encoding.UTF8.GetBytes(name, buffer[1..]);
        (buffer[0], buffer[end]) = (PlacesMark, 0);
        BinaryPrimitives.WriteInt64BigEndian(buffer[(end + 1)..], version);
        return buffer[..(end + 1 + sizeof(long))];
    }

    public static bool IsMilestone(ReadOnlySpan<byte> key) => key is [PlacesMark, PlacesMark, ..];

    /// <inheritdoc cref="OfHead"/>
    public static ReadOnlySpan<byte> OfMilestone(string name, long time, long version, Span<byte> buffer)
    {
        buffer[0] = PlacesMark;
        var end = 1 + OfPlaces(name, time, buffer[1..]).Length;
        BinaryPrimitives.WriteInt64BigEndian(buffer[end..], version);
        return buffer[..(end + sizeof(long))];
    }

    /// <summary>Whether a key is that of a milestone of the same stream as another.</summary>
    public static bool AreMilestonesOfOneStream(ReadOnlySpan<byte> key, ReadOnlySpan<byte> milestone) =>
        key.Length == milestone.Length && key.StartsWith(milestone[..^MilestoneBytes]);

    /// <summary>Whether two keys of places are those of one stream.</summary>
    public static bool AreOfOneStream(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        one.Length == other.Length && one[..^sizeof(long)].SequenceEqual(other[..^sizeof(long)]);

    /// <summary>The hash for filters. Clients do not know the seed, so they cannot choose names that collide.</summary>
    public static ulong Hash(ReadOnlySpan<byte> key, long seed)
    {
        var hash = (ulong)seed ^ (ulong)key.Length;
        for (; key.Length >= sizeof(long); key = key[sizeof(long)..])
            hash = CommandKey.Mix(hash ^ BinaryPrimitives.ReadUInt64LittleEndian(key));
        var rest = 0UL;
        foreach (var each in key)
            rest = rest << 8 | each;
        return CommandKey.Mix(hash ^ rest);
    }
}
