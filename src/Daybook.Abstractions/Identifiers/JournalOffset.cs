namespace Daybook;

/// <summary>The zero-based number of a record in a partition's event log (its journal).</summary>
/// <remarks>Offsets are consecutive, so a reader can detect a gap (invariant J1).</remarks>
/// <param name="Value">The number, from 0.</param>
public readonly record struct JournalOffset(long Value) : IComparable<JournalOffset>
{
    /// <summary>Returns this offset increased by the given number of records.</summary>
    public JournalOffset Plus(long count) => new(Value + count);

    /// <summary>Orders by position in the journal.</summary>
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
