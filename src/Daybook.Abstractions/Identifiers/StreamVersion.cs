namespace Daybook;

/// <summary>
/// The version of a stream, which is its number of events. An empty stream has version 0, and the first event has version 1.
/// </summary>
/// <param name="Value">The count of events; never negative.</param>
public readonly record struct StreamVersion(long Value) : IComparable<StreamVersion>
{
    /// <summary>The version of a stream that has no events.</summary>
    public static StreamVersion None => default;

    /// <summary>Compares two versions. The lower one sorts first.</summary>
    public int CompareTo(StreamVersion other) => Value.CompareTo(other.Value);

    /// <summary>Returns this version increased by the given number of events.</summary>
    public StreamVersion Plus(long count) => new(Value + count);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>Whether the left version is less than the right one.</summary>
    public static bool operator <(StreamVersion left, StreamVersion right) => left.Value < right.Value;

    /// <summary>Whether the left version is greater than the right one.</summary>
    public static bool operator >(StreamVersion left, StreamVersion right) => left.Value > right.Value;

    /// <summary>Whether the left version is less than or equal to the right one.</summary>
    public static bool operator <=(StreamVersion left, StreamVersion right) => left.Value <= right.Value;

    /// <summary>Whether the left version is greater than or equal to the right one.</summary>
    public static bool operator >=(StreamVersion left, StreamVersion right) => left.Value >= right.Value;
}
