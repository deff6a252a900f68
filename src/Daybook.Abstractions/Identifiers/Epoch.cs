namespace Daybook;

/// <summary>
/// A number that increases each time a process takes ownership of a partition. It serves as a fencing token: writes that carry a former
/// owner's lower number are rejected.
/// </summary>
/// <remarks>Every journal entry and checkpoint stores it.</remarks>
/// <param name="Value">
/// The fencing token as a number, which starts at 1 and increases with each new owner of the partition. Zero means no owner yet.
/// </param>
public readonly record struct Epoch(long Value) : IComparable<Epoch>
{
    /// <summary>The fencing token for the partition's next owner: this number plus one.</summary>
    public Epoch Next => new(Value + 1);

    /// <summary>Compares two fencing tokens by number. The token of a partition's earlier owner sorts first.</summary>
    public int CompareTo(Epoch other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>Whether the left fencing token is lower (older) than the right one.</summary>
    public static bool operator <(Epoch left, Epoch right) => left.Value < right.Value;

    /// <summary>Whether the left fencing token is higher (newer) than the right one.</summary>
    public static bool operator >(Epoch left, Epoch right) => left.Value > right.Value;

    /// <summary>Whether the left fencing token is lower (older) than or equal to the right one.</summary>
    public static bool operator <=(Epoch left, Epoch right) => left.Value <= right.Value;

    /// <summary>Whether the left fencing token is higher (newer) than or equal to the right one.</summary>
    public static bool operator >=(Epoch left, Epoch right) => left.Value >= right.Value;
}
