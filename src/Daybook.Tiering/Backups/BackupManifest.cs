using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Backups;

/// <summary>The object that describes a backup and is written last: a book's image in a checksummed frame. Layout in
/// docs/reference/storage.md.</summary>
internal static class BackupManifest
{
    private const int HeaderBytes = 16;
    private const int Version = 1;

    /// <summary>The version of an object that only counts the objects in which the manifest is.</summary>
    private const int SplitVersion = 2;

    /// <summary>The version for a book with placement groups, which earlier releases would restore without its rule.</summary>
    private const int PlacedVersion = 3;

    private static ReadOnlySpan<byte> Mark => "DAYBOOKB"u8;

    /// <summary>The copies of the backup's ledgers.</summary>
    public static IEnumerable<(LedgerId Ledger, LedgerCopy Copy)> Copies(this BookImage image) =>
        image.LedgerRecords().Select(each => (each.Ledger, LedgerCopy.Parse(each.Record.Key, each.Record.Value.Span)));

    public static byte[] ToBytes(this BookImage image) => Frame(image.Placement is null ? Version : PlacedVersion, image.ToJson());

    /// <summary>What takes the place of a manifest that is stored in several objects.</summary>
    public static byte[] HeadOf(int parts) => Frame(SplitVersion, Encoding.ASCII.GetBytes(parts.ToString(CultureInfo.InvariantCulture)));

    /// <summary>How many objects hold the manifest; 0 when this object is the manifest itself.</summary>
    public static int PartsOf(string place, string name, ReadOnlySpan<byte> bytes) => Open(place, name, bytes) != SplitVersion ? 0
        : int.TryParse(bytes[HeaderBytes..], CultureInfo.InvariantCulture, out var parts) && parts > 0 ? parts
        : throw UnderStoreErrors.Damaged(place, name);

    /// <param name="place">Where it is, for messages.</param>
    /// <param name="name">The object.</param>
    /// <param name="bytes">Its content.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/>, <see cref="ErrorCode.Corrupted"/>.</exception>
    public static BookImage Parse(string place, string name, ReadOnlySpan<byte> bytes)
    {
        try
        {
            return Open(place, name, bytes) is Version or PlacedVersion && BookImage.FromJson(bytes[HeaderBytes..]) is { } image
                ? image
                : throw UnderStoreErrors.Damaged(place, name);
        }
        catch (JsonException)
        {
            throw UnderStoreErrors.Damaged(place, name);
        }
    }

    private static byte[] Frame(int version, byte[] json)
    {
        var bytes = new byte[HeaderBytes + json.Length];
        Mark.CopyTo(bytes);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(8), version);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(12), Crc32C.Compute(json));
        json.CopyTo(bytes, HeaderBytes);
        return bytes;
    }

    /// <returns>The version of an object whose frame is right.</returns>
    private static int Open(string place, string name, ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes || !bytes.StartsWith(Mark))
            throw UnderStoreErrors.Damaged(place, name);
        var version = BinaryPrimitives.ReadInt32LittleEndian(bytes[8..]);
        if (version > PlacedVersion)
            throw new DaybookException(ErrorCode.NewerFormat,
                $"Object '{name}' in {place} is a backup of format {version}; this version reads up to {PlacedVersion}. Use the " +
                "version that made the backup, or a later one.");
        return BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]) == Crc32C.Compute(bytes[HeaderBytes..])
            ? version
            : throw UnderStoreErrors.Damaged(place, name);
    }
}
