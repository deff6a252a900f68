using System.Buffers.Binary;
using Daybook.BookKeeper.Digests;

namespace Daybook.BookKeeper.Wire;

/// <summary>Frames on a connection: a big-endian length that does not count itself, then as many bytes.</summary>
internal static class Frames
{
    /// <summary>The length of the prefix in bytes.</summary>
    public const int PrefixSize = 4;

    /// <summary>The longest frame that bookies take unless configured otherwise, in bytes (<c>nettyMaxFrameSizeBytes</c>).</summary>
    public const int DefaultMaxSize = 5 * 1024 * 1024;

    /// <summary>More than any add or read puts around a payload: ids of ten bytes, keys, the entry's header and longest digest.</summary>
    private const int LargestOverhead = 160;

    /// <summary>An entry's header and longest digest, an HMAC.</summary>
    private const int LargestHead = EntryHeader.Size + 20;

    /// <summary>The largest payload of an entry that both versions of the protocol can add and read back within a frame.</summary>
    public static int MaxPayload(int maxFrameSize) => maxFrameSize - LargestOverhead;

    /// <summary>The largest packaged entry of which the same is true: such a payload with header and digest.</summary>
    public static int MaxPackaged(int maxFrameSize) => MaxPayload(maxFrameSize) + LargestHead;

    /// <summary>Reads the prefix of a frame.</summary>
    /// <exception cref="MalformedFrameException">The frame would be empty, negative or longer than allowed.</exception>
    public static int ReadLength(ReadOnlySpan<byte> prefix, int maxFrameSize)
    {
        var length = BinaryPrimitives.ReadInt32BigEndian(prefix);
        return length > 0 && length <= maxFrameSize
            ? length
            : throw new MalformedFrameException($"A frame declares a length of {length} bytes; the limit is {maxFrameSize} bytes.");
    }
}
