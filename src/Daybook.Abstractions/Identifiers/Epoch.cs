namespace Daybook;

/// <summary>
/// An owner's fencing token. Each new owner gets a higher one. Every journal entry and checkpoint stores it, so late writes from a former
/// owner are rejected (invariants F1 to F3).
/// </summary>
/// <param name="Value">The number, from 1. Zero means that there has been no owner yet.</param>
public readonly record struct Epoch(long Value) : IComparable<Epoch>
{
    /// <summary>The epoch of the next owner.</summary>
    public Epoch Next => new(Value + 1);

    /// <summary>Compares two epochs. The earlier one sorts first.</summary>
    public int CompareTo(Epoch other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>Whether the left epoch is less than the right one.</summary>
    public static bool operator <(Epoch left, Epoch right) => left.Value < right.Value;

    /// <summary>Whether the left epoch is greater than the right one.</summary>
    public static bool operator >(Epoch left, Epoch right) => left.Value > right.Value;

    /// <summary>Whether the left epoch is less than or equal to the right one.</summary>
    public static bool operator <=(Epoch left, Epoch right) => left.Value <= right.Value;

    /// <summary>Whether the left epoch is greater than or equal to the right one.</summary>
    public static bool operator >=(Epoch left, Epoch right) => left.Value >= right.Value;
}
