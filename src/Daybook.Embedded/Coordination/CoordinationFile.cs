namespace Daybook.Embedded.Coordination;

/// <summary>The bytes of a <see cref="CoordinationState"/> (docs/internals/ledger-format.md, "Coordination"). Pure.</summary>
internal static class CoordinationFile
{
    /// <summary>The file holds one state, and is replaced by each write.</summary>
    public const int WholeVersion = 1;

    /// <summary>The file holds a state and the changes that were appended since.</summary>
    public const int AppendedVersion = 2;

    private const int HeaderBytes = 12;
    private const int FrameHeaderBytes = 12;

    private static ReadOnlySpan<byte> Magic => "DAYBOOKC"u8;

    // 0 "DAYBOOKC" | 8 version | 12 CRC-32C of the rest | 16 body
    public static byte[] ToBytes(CoordinationState state)
    {
        var body = CoordinationBody.Of(state, state.Epochs.Keys, state.Records.Keys);
        return [.. Magic, .. BitConverter.GetBytes(WholeVersion), .. BitConverter.GetBytes(Crc32C.Compute(body)), .. body];
    }

    /// <summary>A file that changes can be appended to.</summary>
    public static byte[] ToAppendable(CoordinationState state) =>
        [.. Magic, .. BitConverter.GetBytes(AppendedVersion), .. ToFrame(HeaderBytes, state, state.Epochs.Keys, state.Records.Keys)];

    /// <summary>The frame that records some leases and records of a state, at an offset of the file.</summary>
    public static byte[] ToFrame(long offset, CoordinationState state, IEnumerable<string> leases, IEnumerable<string> keys)
    {
        // 0 length of the body | 4 its CRC-32C | 8 CRC-32C of the frame's offset and these two | 12 body
        var body = CoordinationBody.Of(state, leases, keys);
        byte[] header = [.. BitConverter.GetBytes(body.Length), .. BitConverter.GetBytes(Crc32C.Compute(body))];
        return [.. header, .. BitConverter.GetBytes(HeaderChecksum(offset, header)), .. body];
    }

    public static bool IsAppendable(byte[] bytes) => VersionOf(bytes) == AppendedVersion;

    /// <summary>Null for bytes that do not verify.</summary>
    public static CoordinationState? TryRead(byte[] bytes) => VersionOf(bytes) switch
    {
        WholeVersion when bytes.Length >= 16 && BitConverter.ToUInt32(bytes, HeaderBytes) == Crc32C.Compute(bytes.AsSpan(16)) =>
            CoordinationBody.TryApply(CoordinationState.Empty, new ArraySegment<byte>(bytes, 16, bytes.Length - 16)),
        AppendedVersion => TryReadFrames(bytes),
        _ => null,
    };

    private static int VersionOf(byte[] bytes) =>
        bytes.Length >= HeaderBytes && bytes.AsSpan().StartsWith(Magic) ? BitConverter.ToInt32(bytes, Magic.Length) : 0;

    /// <summary>A frame is written only after the one before it is durable. So only the last can be torn, and never the first.</summary>
    private static CoordinationState? TryReadFrames(byte[] bytes)
    {
        var (state, offset) = (CoordinationState.Empty, HeaderBytes);
        while (BodyAt(bytes, offset) is { } body)
        {
            if (CoordinationBody.TryApply(state, body) is not { } next)
                return null;
            (state, offset) = (next, body.Offset + body.Count);
        }
        var isDamaged = offset == HeaderBytes || Enumerable.Range(offset, bytes.Length - offset).Any(at => BodyAt(bytes, at) is not null);
        return isDamaged ? null : state;
    }

    private static ArraySegment<byte>? BodyAt(byte[] bytes, int offset)
    {
        var room = bytes.Length - offset - FrameHeaderBytes;
        var length = room > 0 ? BitConverter.ToInt32(bytes, offset) : 0;
        if (length <= 0 || length > room || BitConverter.ToUInt32(bytes, offset + 8) != HeaderChecksum(offset, bytes.AsSpan(offset, 8)))
            return null;
        var body = new ArraySegment<byte>(bytes, offset + FrameHeaderBytes, length);
        return BitConverter.ToUInt32(bytes, offset + 4) == Crc32C.Compute(body) ? body : default(ArraySegment<byte>?);
    }

    private static uint HeaderChecksum(long offset, ReadOnlySpan<byte> header) =>
        Crc32C.Append(Crc32C.Compute(BitConverter.GetBytes(offset)), header);
}
