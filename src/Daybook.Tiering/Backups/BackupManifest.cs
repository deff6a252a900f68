using System.Buffers.Binary;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Backups;

/// <summary>
/// What a backup consists of: the coordination records of a book as they would be if it had ended at the cut, and where the copies of its
/// ledgers are. Written last, as one object. Layout in docs/backup.md.
/// </summary>
internal sealed record BackupManifest
{
    private const int HeaderBytes = 16;
    private const int Version = 1;

    /// <summary>The version of an object that only counts the objects in which the manifest is.</summary>
    private const int SplitVersion = 2;

    /// <summary>The book that was backed up.</summary>
    public required Guid Book { get; init; }

    /// <summary>When the cut was made.</summary>
    public required DateTimeOffset Taken { get; init; }

    /// <summary>The offset after the last record, for each partition.</summary>
    public required IReadOnlyList<long> Ends { get; init; }

    /// <summary>The ledgers that the cut went through: the last entry of their copies may lack records.</summary>
    public required IReadOnlyList<long> CutLedgers { get; init; }

    /// <summary>The manifests of the journals, what is known of the copied ledgers, the key naming, and the progress of subscriptions,
    /// each under its key.</summary>
    public required IReadOnlyDictionary<string, JsonElement> Records { get; init; }

    [JsonIgnore]
    public BookPosition Position => new(Book, [.. Ends.Select(end => new ReadPlace(new JournalOffset(end)))]);

    /// <summary>The copies of its ledgers.</summary>
    [JsonIgnore]
    public IEnumerable<(LedgerId Ledger, LedgerCopy Copy)> Copies => Under(OffloadedLedgers.Prefix).Select(record => (
        new LedgerId(long.Parse(record.Name, CultureInfo.InvariantCulture)), LedgerCopy.Parse(record.Key, record.Value)));

    /// <summary>The journals by their partitions.</summary>
    [JsonIgnore]
    public IEnumerable<(PartitionId Partition, JournalManifest Journal)> Journals => Under(JournalIdentity.Prefix).Select(record => (
        new PartitionId(int.Parse(record.Name, CultureInfo.InvariantCulture)), JournalManifest.Parse(record.Key, record.Value)));

    private static ReadOnlySpan<byte> Mark => "DAYBOOKB"u8;

    /// <summary>The records one level below a prefix.</summary>
    public IEnumerable<(string Key, string Name, byte[] Value)> Under(string prefix) =>
        Records.Where(record => CoordinationKey.IsChild(prefix, record.Key))
        .Select(record => (record.Key, record.Key[(prefix.Length + 1)..], ToBytes(record.Value)));

    /// <summary>The record under a key; null when the book had none.</summary>
    public byte[]? RecordOf(string key) => Records.TryGetValue(key, out var record) ? ToBytes(record) : null;

    /// <summary>A record as the manifest has it.</summary>
    public static JsonElement ToElement(ReadOnlyMemory<byte> record)
    {
        using var parsed = JsonDocument.Parse(record);
        return parsed.RootElement.Clone();
    }

    public byte[] ToBytes() => Frame(Version, JsonSerializer.SerializeToUtf8Bytes(this, BackupJson.Default.BackupManifest));

    /// <summary>What takes the place of a manifest that is stored in several objects.</summary>
    public static byte[] HeadOf(int parts) => Frame(SplitVersion, JsonSerializer.SerializeToUtf8Bytes(parts, BackupJson.Default.Int32));

    /// <summary>How many objects hold the manifest; 0 when this object is the manifest itself.</summary>
    public static int PartsOf(string place, string name, ReadOnlySpan<byte> bytes) => Open(place, name, bytes) != SplitVersion ? 0
        : int.TryParse(bytes[HeaderBytes..], CultureInfo.InvariantCulture, out var parts) && parts > 0 ? parts
        : throw UnderStoreErrors.Damaged(place, name);

    /// <param name="place">Where it is, for messages.</param>
    /// <param name="name">The object.</param>
    /// <param name="bytes">Its content.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/>, <see cref="ErrorCode.Corrupted"/>.</exception>
    public static BackupManifest Parse(string place, string name, ReadOnlySpan<byte> bytes)
    {
        try
        {
            return Open(place, name, bytes) == Version
                && JsonSerializer.Deserialize(bytes[HeaderBytes..], BackupJson.Default.BackupManifest) is { } manifest && manifest.IsValid()
                ? manifest
                : throw UnderStoreErrors.Damaged(place, name);
        }
        catch (JsonException)
        {
            throw UnderStoreErrors.Damaged(place, name);
        }
    }

    /// <summary>Whether partitions and journals match, and every ledger has a copy.</summary>
    private bool IsValid() => this is { Ends.Count: > 0, CutLedgers: not null, Records: not null } && Ends.All(end => end >= 0)
        && NamesUnder(OffloadedLedgers.Prefix).All(number => number >= 0)
        && NamesUnder(JournalIdentity.Prefix).All(number => number >= 0 && number < Ends.Count)
        && Ends.Index().All(end => end.Item == 0 || Records.ContainsKey(JournalIdentity.KeyOf(new PartitionId(end.Index))))
        && Journals.All(each => each.Journal is { Earlier: null, Recent.Count: > 0 }
            && each.Journal.Named.All(ledger => Records.ContainsKey(OffloadedLedgers.KeyOf(ledger))));

    /// <summary>The numbers that name the records below a prefix; -1 for a name that is not one.</summary>
    private IEnumerable<long> NamesUnder(string prefix) =>
        from key in Records.Keys
        where CoordinationKey.IsChild(prefix, key)
        select long.TryParse(key.AsSpan(prefix.Length + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && key == string.Create(CultureInfo.InvariantCulture, $"{prefix}/{number}") ? number : -1;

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
        if (version > SplitVersion)
            throw new DaybookException(ErrorCode.NewerFormat,
                $"Object '{name}' in {place} is a backup of format {version}; this version reads up to {SplitVersion}. Use the " +
                "version that made the backup, or a later one.");
        return BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]) == Crc32C.Compute(bytes[HeaderBytes..])
            ? version
            : throw UnderStoreErrors.Damaged(place, name);
    }

    private static byte[] ToBytes(JsonElement value) => JsonSerializer.SerializeToUtf8Bytes(value, BackupJson.Default.JsonElement);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(BackupManifest))]
[JsonSerializable(typeof(int))]
[JsonSerializable(typeof(JsonElement))]
internal sealed partial class BackupJson : JsonSerializerContext;
