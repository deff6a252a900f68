using System.Globalization;

namespace Daybook.Testing.Histories;

/// <summary>
/// A logical timestamp that orders the calls and responses in a recorded test history. Only the order is meaningful, not the distance.
/// </summary>
/// <param name="Tick">The number of calls and responses that were recorded before this time.</param>
public readonly record struct LogicalTime(long Tick) : IComparable<LogicalTime>
{
    /// <summary>A time later than every event, used as the completion time of an operation with an unknown outcome.</summary>
    public static readonly LogicalTime Never = new(long.MaxValue);

    /// <inheritdoc />
    public int CompareTo(LogicalTime other) => Tick.CompareTo(other.Tick);

    /// <summary>Whether <paramref name="left"/> is earlier than <paramref name="right"/>.</summary>
    public static bool operator <(LogicalTime left, LogicalTime right) => left.Tick < right.Tick;

    /// <summary>Whether <paramref name="left"/> is later than <paramref name="right"/>.</summary>
    public static bool operator >(LogicalTime left, LogicalTime right) => left.Tick > right.Tick;

    /// <summary>Whether <paramref name="left"/> is earlier than or equal to <paramref name="right"/>.</summary>
    public static bool operator <=(LogicalTime left, LogicalTime right) => left.Tick <= right.Tick;

    /// <summary>Whether <paramref name="left"/> is later than or equal to <paramref name="right"/>.</summary>
    public static bool operator >=(LogicalTime left, LogicalTime right) => left.Tick >= right.Tick;

    /// <inheritdoc />
    public override string ToString() => this == Never ? "never" : Tick.ToString(CultureInfo.InvariantCulture);
}
