using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Daybook;

/// <summary>
/// The idempotency key of a command. Resending a command with the same id within <c>DaybookOptions.CommandRetention</c> returns the first
/// outcome and has no further effect. Using the id for a different command fails with <see cref="ErrorCode.CommandIdReused"/>.
/// </summary>
/// <param name="Value">Any unique, non-empty GUID. Time-ordered GUIDs (version 7) use the least memory.</param>
/// <example>
/// <code>
/// var id = new CommandId(Guid.CreateVersion7());        // create it once, and reuse it for retries
/// var derived = CommandId.From("payments", messageId);  // the same for every delivery of a message
/// </code>
/// </example>
public readonly record struct CommandId(Guid Value)
{
    /// <summary>Whether this is the default value, which is not a valid id.</summary>
    public bool IsEmpty => Value == Guid.Empty;

    /// <summary>
    /// Creates a command id that is always the same for a given source and message id, so that a redelivered message takes effect once.
    /// </summary>
    /// <remarks>
    /// Duplicates are detected within <c>DaybookOptions.CommandRetention</c>. The id is a version 8 UUID from a SHA-256 hash of both
    /// strings.
    /// </remarks>
    /// <param name="source">The source of the message id, such as a queue or a partner; ids of two sources never collide.</param>
    /// <param name="messageId">The sender's id for the message, compared exactly.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: one of them is empty.</exception>
    public static CommandId From(string source, string messageId)
    {
        if (string.IsNullOrEmpty(source) || string.IsNullOrEmpty(messageId))
            throw new DaybookException(ErrorCode.InvalidArgument,
                "A command id requires a source and a message id; neither may be empty.");
        return new CommandId(NameBasedId.Of("daybook.message", source, messageId));
    }

    /// <summary>
    /// Derives a time-ordered command id (UUID version 7) from a message id and its time. Such ids use less memory for deduplication. The
    /// result differs from that of the overload without a time.
    /// </summary>
    /// <param name="source">The source of the message id, such as a queue or a partner.</param>
    /// <param name="messageId">The sender's id for the message, compared exactly.</param>
    /// <param name="sentAt">A time that is part of the message. It must be the same at each delivery, to the millisecond.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a text is empty, or the time is before 1970.</exception>
    public static CommandId From(string source, string messageId, DateTimeOffset sentAt)
    {
        if (sentAt < DateTimeOffset.UnixEpoch)
            throw new DaybookException(ErrorCode.InvalidArgument, $"A time-ordered id cannot hold the time {sentAt:O}; it is before 1970.");
        var id = From(source, messageId).Value.ToByteArray(bigEndian: true);
        BinaryPrimitives.WriteInt64BigEndian(id, sentAt.ToUnixTimeMilliseconds() << 16 | 0x7000 | (id[6] & 0x0FL) << 8 | id[7]);
        return new CommandId(new Guid(id, bigEndian: true));
    }

    /// <inheritdoc/>
    public override string ToString() => Value.ToString("D");
}

/// <summary>
/// Ids that follow from names: UUIDs of version 8 (RFC 9562, 5.8) whose other 122 bits are the first of a SHA-256 over the names, each as
/// UTF-8 behind its length in four bytes, big-endian. The same names give the same id on every machine, for ever.
/// </summary>
internal static class NameBasedId
{
    private static readonly UTF8Encoding s_strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="DaybookException">A name holds half a surrogate pair, which has no bytes of its own:
    /// two names would get one id.</exception>
    public static Guid Of(params ReadOnlySpan<string> names)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> length = stackalloc byte[4];
        foreach (var name in names)
        {
            var bytes = Bytes(name);
            BinaryPrimitives.WriteInt32BigEndian(length, bytes.Length);
            hash.AppendData(length);
            hash.AppendData(bytes);
        }
        Span<byte> id = stackalloc byte[32];
        hash.GetHashAndReset(id);
        id[6] = (byte)(0x80 | (id[6] & 0x0F));
        id[8] = (byte)(0x80 | (id[8] & 0x3F));
        return new Guid(id[..16], bigEndian: true);
    }

    private static byte[] Bytes(string name)
    {
        try
        {
            return s_strict.GetBytes(name);
        }
        catch (EncoderFallbackException e)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"An id cannot be created from text that contains half a surrogate pair, at index {e.Index}.", e);
        }
    }
}
