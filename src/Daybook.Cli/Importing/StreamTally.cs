using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Daybook.Cli.Importing;

/// <summary>How many events a stream has, and a checksum over all of them in order: types, bodies and metadata that an import
/// copies.</summary>
/// <param name="Events">Their number.</param>
/// <param name="Checksum">The first half of a SHA-256 over the checksum before and the event.</param>
internal readonly record struct StreamTally(long Events, UInt128 Checksum)
{
    /// <summary>With one more event.</summary>
    public StreamTally With(string type, ReadOnlySpan<byte> body, CommandOptions metadata)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> sum = stackalloc byte[32];
        BinaryPrimitives.WriteUInt128BigEndian(sum, Checksum);
        hash.AppendData(sum[..16]);
        Add(hash, body);
        foreach (var text in new[] { type, metadata.CausationId, metadata.CorrelationId, metadata.Tenant })
            Add(hash, Encoding.UTF8.GetBytes(text ?? ""));
        foreach (var (name, value) in (metadata.Headers ?? new Dictionary<string, string>()).OrderBy(h => h.Key, StringComparer.Ordinal))
        {
            Add(hash, Encoding.UTF8.GetBytes(name));
            Add(hash, Encoding.UTF8.GetBytes(value));
        }
        hash.GetHashAndReset(sum);
        return new StreamTally(Events + 1, BinaryPrimitives.ReadUInt128BigEndian(sum));
    }

    private static void Add(IncrementalHash hash, ReadOnlySpan<byte> part)
    {
        Span<byte> length = stackalloc byte[4];
        BinaryPrimitives.WriteInt32BigEndian(length, part.Length);
        hash.AppendData(length);
        hash.AppendData(part);
    }
}
