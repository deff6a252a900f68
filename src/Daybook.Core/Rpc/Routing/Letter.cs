using System.Buffers.Binary;

namespace Daybook.Core.Rpc;

/// <summary>The numbers cross the network.</summary>
internal enum LetterKind : byte
{
    /// <summary>A request, or an inquiry about requests.</summary>
    Request = 1,

    /// <summary>The response to the request with its number. It is empty if an inquiry named a request that is not known.</summary>
    Response = 2,

    /// <summary>A message between partitions.</summary>
    Message = 3,

    /// <summary>Asks for a <see cref="Notice"/>.</summary>
    Probe = 4,

    /// <summary>Has no content. It is sent for the <see cref="Claims"/> of its frame.</summary>
    Notice = 5,
}

/// <summary>The unit of what processes send each other. It may be lost, repeated or overtaken.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Number">Identifies a request among those of its sender, from 1. Otherwise 0.</param>
/// <param name="Bytes">Its content.</param>
internal readonly record struct Letter(LetterKind Kind, long Number, byte[] Bytes)
{
    private const int ClockBytes = sizeof(int) + sizeof(long);

    public static Letter Probe { get; } = new(LetterKind.Probe, 0, []);

    public static Letter Notice { get; } = new(LetterKind.Notice, 0, []);

    /// <summary>Whether it has the sender's sequence number. It looks like the response to no request.</summary>
    public bool IsClock => this is { Kind: LetterKind.Response, Number: 0, Bytes.Length: ClockBytes };

    /// <summary>The content of a letter that <see cref="IsClock"/>.</summary>
    public SequenceNumber ToClock() =>
        new(BinaryPrimitives.ReadInt32LittleEndian(Bytes), BinaryPrimitives.ReadInt64LittleEndian(Bytes.AsSpan(sizeof(int))));

    public static Letter Clock(SequenceNumber now)
    {
        var bytes = new byte[ClockBytes];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, now.Era);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(sizeof(int)), now.Ticks);
        return new Letter(LetterKind.Response, 0, bytes);
    }

    public bool IsInquiry => this is { Kind: LetterKind.Request, Number: 0 };

    /// <summary>Asks what has become of requests whose responses are late.</summary>
    public static Letter Inquiry(IReadOnlyList<long> requests)
    {
        var bytes = new byte[requests.Count * sizeof(long)];
        for (var i = 0; i < requests.Count; i++)
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(i * sizeof(long)), requests[i]);
        return new Letter(LetterKind.Request, 0, bytes);
    }

    /// <summary>The requests that an inquiry names.</summary>
    public IEnumerable<long> Inquired()
    {
        for (var at = 0; at + sizeof(long) <= Bytes.Length; at += sizeof(long))
            yield return BinaryPrimitives.ReadInt64LittleEndian(Bytes.AsSpan(at));
    }
}
