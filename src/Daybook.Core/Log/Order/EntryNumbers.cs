using System.Buffers.Binary;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>The number of an entry's records from an index on.</summary>
internal readonly record struct NumberRun(int FirstRecord, SequenceNumber Number);

/// <summary>
/// The trailer of an entry that is <see cref="EntryFeatures.Sequenced"/>: its runs, and their count. An owner writes one run, and a copy
/// one for each command. The layout is in docs/internals/journal-format.md.
/// </summary>
internal static class EntryNumbers
{
    public const int RunBytes = 16;

    public static void Write(RecordEncoder encoder, ReadOnlySpan<NumberRun> runs)
    {
        var length = (runs.Length * RunBytes) + sizeof(int);
        var rest = encoder.GetSpan(length);
        foreach (var (first, number) in runs)
        {
            BinaryPrimitives.WriteInt32LittleEndian(rest, first);
            BinaryPrimitives.WriteInt32LittleEndian(rest[4..], number.Era);
            BinaryPrimitives.WriteInt64LittleEndian(rest[8..], number.Ticks);
            rest = rest[RunBytes..];
        }
        BinaryPrimitives.WriteInt32LittleEndian(rest, runs.Length);
        encoder.Advance(length);
    }

    /// <summary>The size of the trailer of an entry that is not sparse; 0 if it has none.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static int LengthIn(ReadOnlySpan<byte> entry)
    {
        if (entry is not [_, EntryFormat.Last, var features, _, ..] || ((EntryFeatures)features & EntryFeatures.Sequenced) == 0)
            return 0;
        var runs = BinaryPrimitives.ReadInt32LittleEndian(entry[^sizeof(int)..]);
        return runs > 0 && runs <= (entry.Length - EntryFrame.HeaderBytes - sizeof(int)) / RunBytes
            ? (runs * RunBytes) + sizeof(int)
            : throw new DaybookException(ErrorCode.Corrupted, "A journal entry is damaged: its sequence numbers cannot be read.");
    }

    /// <summary>The number of the record at an index; the default value if the entry has no numbers.</summary>
    public static SequenceNumber Of(ReadOnlySpan<byte> entry, int record)
    {
        var runs = entry[^LengthIn(entry)..];
        if (runs.IsEmpty)
            return default;
        var (low, high) = (0, runs.Length / RunBytes);
        while (high - low > 1)
        {
            var middle = (low + high) / 2;
            (low, high) = BinaryPrimitives.ReadInt32LittleEndian(runs[(middle * RunBytes)..]) <= record ? (middle, high) : (low, middle);
        }
        var run = runs[(low * RunBytes)..];
        return new(BinaryPrimitives.ReadInt32LittleEndian(run[4..]), BinaryPrimitives.ReadInt64LittleEndian(run[8..]));
    }

    /// <summary>Writes a number into a request, a response or a frame.</summary>
    public static void WriteSequence(this RecordEncoder encoder, SequenceNumber number)
    {
        encoder.WriteVarint(number.Era);
        encoder.WriteInt64(number.Ticks);
    }

    public static SequenceNumber ReadSequence(this ref RecordDecoder decoder) => new(decoder.ReadCount(), decoder.ReadInt64());
}
