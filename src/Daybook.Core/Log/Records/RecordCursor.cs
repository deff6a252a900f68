using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Walks the records of one entry. It unwraps <see cref="RecordKind.Resized"/> records, and gives every record the place that it
/// had when the entry was first written.</summary>
internal ref struct RecordCursor(ReadOnlySpan<byte> entry)
{
    /// <summary>The length field and the kind.</summary>
    public const int HeadBytes = 5;

    private readonly ReadOnlySpan<byte> _entry = entry[..^EntryNumbers.LengthIn(entry)];
    private int _shift; // the original place of the next record, minus its actual one

    /// <summary>The place of the current record, as a <see cref="Location"/> has it. It is not an index into the entry.</summary>
    public int Start { get; private set; }

    /// <summary>The place of the next record.</summary>
    public readonly int NextStart => End + _shift;

    /// <summary>Where the current record ends in the entry.</summary>
    public int End { get; private set; } = EntryFrame.HeaderBytes;

    public RecordKind Kind { get; private set; }

    /// <summary>Where <see cref="Body"/> begins in the entry.</summary>
    public readonly int BodyStart => End - Body.Length;

    /// <summary>The current record after its kind.</summary>
    public ReadOnlySpan<byte> Body { get; private set; }

    /// <summary>Decodes the current record.</summary>
    public readonly JournalRecord Read() => new(Kind, Body);

    public bool MoveNext()
    {
        if (End == _entry.Length)
            return false;
        Load(End);
        return true;
    }

    /// <summary>Goes to the record at a known place.</summary>
    public void MoveTo(int start)
    {
        if (_entry is [_, EntryFormat.Last, var features, ..] && ((EntryFeatures)features & EntryFeatures.Resized) != 0)
            Search(start);
        else
            Load(start);
    }

    private void Search(int start)
    {
        (End, _shift) = (EntryFrame.HeaderBytes, 0);
        while (MoveNext() && Start <= start)
        {
            if (Start == start)
                return;
        }
        throw NoRecord(start);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Load(int at)
    {
        if (at < EntryFrame.HeaderBytes || at > _entry.Length - HeadBytes)
            throw NoRecord(at);
        var length = BinaryPrimitives.ReadInt32LittleEndian(_entry[at..]);
        if (length < 1 || length > _entry.Length - at - 4)
            throw new DaybookException(ErrorCode.Corrupted, $"The journal record at byte {at} claims {length} bytes.");
        Start = at + _shift;
        Kind = (RecordKind)_entry[at + 4];
        Body = _entry.Slice(at + HeadBytes, length - 1);
        End = at + 4 + length;
        if (Kind == RecordKind.Resized)
            Unwrap(length);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Unwrap(int length)
    {
        var decoder = new RecordDecoder(Body);
        var original = decoder.ReadCount();
        if (original < 1 || (long)Start + 4 + original > int.MaxValue / 2)
            throw new DaybookException(ErrorCode.Corrupted, $"The journal record at byte {Start} claims that it had {original} bytes.");
        _shift += original - length;
        Kind = (RecordKind)decoder.ReadByte();
        Body = Body[decoder.Position..];
    }

    private static DaybookException NoRecord(int at) => new(ErrorCode.Corrupted, $"No journal record starts at byte {at} of its entry.");
}
