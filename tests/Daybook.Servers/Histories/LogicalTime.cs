using System.Globalization;

namespace Daybook.Servers.Histories;

/// <summary>
/// A logical timestamp that orders the calls and responses in a recorded test history. Only the order is meaningful, not the distance.
/// </summary>
/// <param name="Tick">The timestamp as a number: how many calls and responses the test had recorded before it.</param>
public readonly record struct LogicalTime(long Tick) : IComparable<LogicalTime>
{
    /// <summary>
    /// A timestamp later than all others. A test records it as the end time of a call whose result is unknown, as after a timeout.
    /// </summary>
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
