using System.Buffers.Binary;

namespace Daybook.Core.Log;

/// <summary>
/// The frame of a journal entry: its writer (epoch), where its records stand (first offset, count), and a checksum over it all. Layout in
/// docs/journal-format.md, pinned by golden bytes.
/// </summary>
/// <param name="Epoch">The owner that wrote it.</param>
/// <param name="First">The offset of its first record.</param>
/// <param name="Count">How many records it holds; at least one.</param>
internal readonly record struct EntryFrame(Epoch Epoch, JournalOffset First, int Count)
{
    public const int HeaderBytes = 32;
    private const byte Magic = 0xDB;

    /// <summary>The format of entries that use nothing newer.</summary>
    public const byte BaseFormat = 2;

    /// <summary>The format of entries with personal data outside events. Their layout is that of format 4, but a reader of that format
    /// would take the ciphertext for the value.</summary>
    public const byte PersonalFormat = 6;

    /// <summary>The format of entries with a <see cref="EventGroup.IsFollower">follower</see>, its commit, or the end of several
    /// transactions in one record. It includes <see cref="PersonalFormat"/>.</summary>
    public const byte BatchFormat = 8;

    /// <summary>The newest format that can be read.</summary>
    public const byte NewestFormat = SparseEntry.BatchFormat;

    public JournalOffset Next => First.Plus(Count);

    /// <summary>Writes the header over the first 32 bytes of a finished entry.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="format">The earliest format that has all that its records use.</param>
    public void Seal(Span<byte> entry, byte format)
    {
        entry[0] = Magic;
        entry[1] = format;
        BinaryPrimitives.WriteUInt16LittleEndian(entry[2..], 0);
        BinaryPrimitives.WriteInt64LittleEndian(entry[8..], Epoch.Value);
        BinaryPrimitives.WriteInt64LittleEndian(entry[16..], First.Value);
        BinaryPrimitives.WriteInt32LittleEndian(entry[24..], Count);
        BinaryPrimitives.WriteInt32LittleEndian(entry[28..], entry.Length - HeaderBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[4..], Checksum(entry));
    }

    /// <summary>Reads and verifies a frame.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/> or <see cref="ErrorCode.NewerFormat"/>,
    /// naming the place.</exception>
    public static EntryFrame Open(ReadOnlySpan<byte> entry, LedgerId ledger, EntryId id)
    {
        if (entry.Length < HeaderBytes || entry[0] != Magic)
            throw Damaged(ledger, id, "it is not a journal entry");
        if (entry[1] > NewestFormat)
            throw new DaybookException(ErrorCode.NewerFormat,
                $"Entry {id} of ledger {ledger} has journal format {entry[1]}; this version reads up to {NewestFormat}.");
        if (entry[1] == 0 || entry[2] != 0 || entry[3] != 0)
            throw Damaged(ledger, id, "its format or reserved bytes make no sense");
        if (BinaryPrimitives.ReadInt32LittleEndian(entry[28..]) != entry.Length - HeaderBytes)
            throw Damaged(ledger, id, "its length does not match");
        if (BinaryPrimitives.ReadUInt32LittleEndian(entry[4..]) != Checksum(entry))
            throw Damaged(ledger, id, "its checksum does not match");
        var frame = new EntryFrame(
            new Epoch(BinaryPrimitives.ReadInt64LittleEndian(entry[8..])),
            new JournalOffset(BinaryPrimitives.ReadInt64LittleEndian(entry[16..])),
            BinaryPrimitives.ReadInt32LittleEndian(entry[24..]));
        return frame.Count > 0 && frame.First.Value >= 0 ? frame : throw Damaged(ledger, id, "its counts make no sense");
    }

    /// <summary>Covers the format byte too from format 3 on: until then one flipped bit could not turn a known format into
    /// another.</summary>
    private static uint Checksum(ReadOnlySpan<byte> entry) => Crc32C.Append(entry[1] < 3 ? 0 : Crc32C.Compute(entry[..4]), entry[8..]);

    private static DaybookException Damaged(LedgerId ledger, EntryId id, string what) =>
        new(ErrorCode.Corrupted, $"Entry {id} of ledger {ledger} is damaged: {what}.");
}
