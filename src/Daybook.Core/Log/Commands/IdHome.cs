using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Daybook.Core.Log;

/// <summary>Where the claims of a command id are stored (docs/design/command-ids.md#the-home-of-an-id). Neither function may change.
/// </summary>
internal static class IdHome
{
    private const int IdBytes = 16;

    /// <summary>The time and the version of a version 7 id.</summary>
    private const int TimeBytes = 7;

    /// <summary>
    /// The id under which the home remembers the claims, so that it can also record the command itself. The key of a time-ordered id has
    /// the same time, and is as cheap to look up. The rest is a one-way hash, so nobody can choose an id whose key is another's command id.
    /// </summary>
    public static CommandId KeyOf(CommandId id)
    {
        Span<byte> key = stackalloc byte[IdBytes];
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        id.Value.TryWriteBytes(key, bigEndian: true, out _);
        SHA256.HashData(key, hash);
        hash[..(IdBytes - TimeBytes)].CopyTo(key[TimeBytes..]);
        return new CommandId(new Guid(key, bigEndian: true));
    }

    /// <summary>The partition that stores the claims with a key.</summary>
    public static PartitionId PartitionOf(CommandId key, PartitionMap map)
    {
        Span<byte> bytes = stackalloc byte[IdBytes];
        key.Value.TryWriteBytes(bytes, bigEndian: true, out _);
        return map.Of(BinaryPrimitives.ReadUInt32BigEndian(bytes[^sizeof(uint)..]));
    }
}
