namespace Daybook;

/// <summary>A zero-based position in one partition's event log. It counts log records, each of which can hold several events.</summary>
/// <remarks>Offsets are consecutive, so a reader can detect a gap.</remarks>
/// <param name="Value">The zero-based position in the partition's event log.</param>
public readonly record struct JournalOffset(long Value) : IComparable<JournalOffset>
{
    /// <summary>Returns the offset that is <paramref name="count"/> positions later in the event log.</summary>
    public JournalOffset Plus(long count) => new(Value + count);

    /// <summary>Compares two positions in a partition's event log. The earlier one sorts first.</summary>
    public int CompareTo(JournalOffset other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>Whether the left offset is less than the right one.</summary>
    public static bool operator <(JournalOffset left, JournalOffset right) => left.Value < right.Value;

    /// <summary>Whether the left offset is greater than the right one.</summary>
    public static bool operator >(JournalOffset left, JournalOffset right) => left.Value > right.Value;

    /// <summary>Whether the left offset is less than or equal to the right one.</summary>
    public static bool operator <=(JournalOffset left, JournalOffset right) => left.Value <= right.Value;

    /// <summary>Whether the left offset is greater than or equal to the right one.</summary>
    public static bool operator >=(JournalOffset left, JournalOffset right) => left.Value >= right.Value;
}
