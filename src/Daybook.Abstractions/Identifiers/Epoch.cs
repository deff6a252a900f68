namespace Daybook;

/// <summary>
/// A fencing token: a number that increases with each new owner, so that late writes from a former owner can be rejected.
/// </summary>
/// <remarks>Every journal entry and checkpoint stores it (invariants F1 to F3).</remarks>
/// <param name="Value">The number, from 1. Zero means that there has been no owner yet.</param>
public readonly record struct Epoch(long Value) : IComparable<Epoch>
{
    /// <summary>This number plus one, for use by the next owner.</summary>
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
