using System.Globalization;
using System.Numerics;

namespace Daybook.Core.Log;

/// <summary>A record's place in the book's order. Its text sorts like that order: each of its numbers is written in hexadecimal, after
/// one digit that gives the count of digits minus one.</summary>
internal readonly record struct OrderKey(SequenceNumber Sequence, Position Record)
{
    public static OrderKey Of(RecordedEvent recorded) => new(recorded.Sequence, recorded.Position);

    /// <summary>The text for an event; null if its record has no stored number.</summary>
    public static string? TextOf(RecordedEvent recorded) => recorded.Sequence.IsStored ? Of(recorded).ToString(recorded.Rank) : null;

    /// <summary>The number that a text begins with; the default value if it is not the text of a key.</summary>
    public static SequenceNumber SequenceIn(ReadOnlySpan<char> text) =>
        Read(ref text) is >= 0 and <= int.MaxValue and var era && Read(ref text) is >= 0 and var ticks ? new((int)era, ticks) : default;

    public override string ToString() =>
        Digits(Sequence.Era) + Digits(Sequence.Ticks) + Digits(Record.Partition.Value) + Digits(Record.Offset.Value);

    /// <summary>The text for one of the record's events.</summary>
    public string ToString(EventRank rank) => ToString() + Digits(rank.Value);

    private static string Digits(long value) =>
        string.Create(CultureInfo.InvariantCulture, $"{BitOperations.Log2((ulong)value) / 4:x}{value:x}");

    private static long Read(ref ReadOnlySpan<char> text)
    {
        var end = text.IsEmpty ? 0 : "0123456789abcdef".IndexOf(text[0], StringComparison.Ordinal) + 2;
        if (end < 2 || end > text.Length
            || !long.TryParse(text[1..end], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value))
            return -1;
        text = text[end..];
        return value;
    }
}
