using System.Buffers.Binary;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// The frame of a journal entry: its writer (epoch), where its records stand (first offset, count), and a checksum over it all. Layout in
/// docs/internals/journal-format.md, pinned by golden bytes.
/// </summary>
/// <param name="Epoch">The owner that wrote it.</param>
/// <param name="First">The offset of its first record.</param>
/// <param name="Count">How many records it holds; at least one.</param>
internal readonly record struct EntryFrame(Epoch Epoch, JournalOffset First, int Count)
{
    public const int HeaderBytes = 32;
    private const byte Magic = 0xDB;

    public JournalOffset Next => First.Plus(Count);

    /// <summary>Writes the header over the first 32 bytes of a finished entry.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="format">Has all features that its records use.</param>
    public void Seal(Span<byte> entry, EntryFormat format)
    {
        entry[0] = Magic;
        format.Write(entry);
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
        if (entry[1] > EntryFormat.Last)
            throw new DaybookException(ErrorCode.NewerFormat,
                $"Entry {id} of ledger {ledger} has journal format {entry[1]}; this version reads up to {EntryFormat.Last}.");
        if (entry[1] == 0 || (entry[1] < EntryFormat.Last && (entry[2] != 0 || entry[3] != 0)))
            throw Damaged(ledger, id, "its format or reserved bytes make no sense");
        if (BinaryPrimitives.ReadInt32LittleEndian(entry[28..]) != entry.Length - HeaderBytes)
            throw Damaged(ledger, id, "its length does not match");
        if (BinaryPrimitives.ReadUInt32LittleEndian(entry[4..]) != Checksum(entry))
            throw Damaged(ledger, id, "its checksum does not match");
        if (EntryFormat.Of(entry).Unknown is not EntryFeatures.None and var unknown)
            throw new DaybookException(ErrorCode.NewerFormat,
                $"Entry {id} of ledger {ledger} needs journal features that this version does not have (0x{(ushort)unknown:X4}). Run " +
                "the version that wrote it, or a later one.");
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
