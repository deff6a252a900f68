using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Reads the items of one entry of a run, in the order of their hashes.</summary>
/// <param name="items">The stored items.</param>
/// <param name="first">The offset that their offsets are relative to.</param>
/// <param name="overflows">Whether the next entry has more items of the same or an earlier bucket.</param>
internal struct RunBlock(ReadOnlyMemory<byte> items, JournalOffset first, bool overflows)
{
    private const int Permanent = 1, HasValue = 2, FlagBits = 2;

    private int _position;

    public readonly bool Overflows => overflows;

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: it is another kind of entry.</exception>
    public static RunBlock Of(JournalEntry entry)
    {
        var body = BodyOf(entry, RecordKind.RunItems);
        return new RunBlock(body[1..], entry.Frame.First, body.Span[0] != 0);
    }

    /// <summary>The body of the only record in an entry of a run.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: it is of another kind.</exception>
    public static ReadOnlyMemory<byte> BodyOf(JournalEntry entry, RecordKind kind) =>
        entry.RecordAt(EntryFrame.HeaderBytes) is { Body.IsEmpty: false } record && record.Kind == kind
            ? entry.Data.Slice(record.BodyStart, record.Body.Length)
            : throw new DaybookException(ErrorCode.Corrupted, $"Entry {entry.Entry} of ledger {entry.Ledger} is not of kind {kind}.");

    public static void Write(RecordEncoder encoder, in RunItem item, JournalOffset first)
    {
        var flags = (item.IsPermanent ? Permanent : 0) | (item.Value.IsEmpty ? 0 : HasValue);
        encoder.WriteInt64((long)item.Hash);
        encoder.WriteVarint(((item.Offset.Value - first.Value) << FlagBits) + flags);
        if (!item.Value.IsEmpty)
            encoder.WriteBytes(item.Value.Span);
    }

    public bool TryRead(out RunItem item)
    {
        item = default;
        if (_position == items.Length)
            return false;
        var decoder = new RecordDecoder(items.Span[_position..]);
        var (hash, place) = ((ulong)decoder.ReadInt64(), decoder.ReadVarint());
        var length = (place & HasValue) == 0 ? 0 : decoder.ReadBytes().Length;
        _position += decoder.Position;
        var value = length == 0 ? default : items.Slice(_position - length, length);
        item = new RunItem(hash, first.Plus(place >>> FlagBits), (place & Permanent) != 0, value);
        return true;
    }
}
