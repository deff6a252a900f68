namespace Daybook;

/// <summary>A record's place in the order of its book; see docs/design/order.md. Ties are broken by partition and offset.</summary>
/// <param name="Era">Rises when a sole owner begins or ends. 0 for a record without a stored number.</param>
/// <param name="Ticks">The place within the era. It is a time only in era 0.</param>
internal readonly record struct SequenceNumber(int Era, long Ticks) : IComparable<SequenceNumber>
{
    /// <summary>Follows all records without a stored number, and precedes all others.</summary>
    public static SequenceNumber First => new(1, 0);

    public static SequenceNumber MaxValue => new(int.MaxValue, long.MaxValue);

    internal bool IsStored => Era > 0;

    /// <summary>The place of a record without a stored number.</summary>
    public static SequenceNumber OfTime(DateTimeOffset written) => new(0, written.UtcTicks);

    public static SequenceNumber EndOf(int era) => new(era, long.MaxValue);

    public static SequenceNumber Max(SequenceNumber left, SequenceNumber right) => left < right ? right : left;

    public static SequenceNumber Min(SequenceNumber left, SequenceNumber right) => left < right ? left : right;

    public static bool operator <(SequenceNumber left, SequenceNumber right) =>
        left.Era == right.Era ? left.Ticks < right.Ticks : left.Era < right.Era;

    public static bool operator >(SequenceNumber left, SequenceNumber right) => right < left;

    public static bool operator <=(SequenceNumber left, SequenceNumber right) => !(right < left);

    public static bool operator >=(SequenceNumber left, SequenceNumber right) => !(left < right);

    public SequenceNumber Plus(long ticks) => new(Era, Ticks + ticks);

    public int CompareTo(SequenceNumber other) => (Era, Ticks).CompareTo((other.Era, other.Ticks));
}
