namespace Daybook.Core.Log;

/// <summary>How a stamp fits those that were written before it.</summary>
internal enum StampOrder
{
    /// <summary>It is the best estimate of the time of writing.</summary>
    InOrder,

    /// <summary>It is before an earlier stamp. It was written after that one, at an unknown time.</summary>
    Behind,

    /// <summary>It is later than is possible. It was written before the next stamp that is in order.</summary>
    Ahead,
}

/// <summary>
/// Follows stamps in the order in which they were written, and tells which of them show the time of writing. A transaction carries the
/// time of its decision, clocks differ and are set back, and releases before 0.3.0 imported events with nothing but their original times.
/// So code that looks for a time must not bisect, or stop at the first old stamp.
/// </summary>
/// <param name="now">A time by which all stamps had been written.</param>
internal sealed class JournalClock(DateTimeOffset now)
{
    /// <summary>Slow transactions and the usual differences between clocks stay within this.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>The last stamp that was in order; the least value before the first.</summary>
    public DateTimeOffset Latest { get; set; }

    /// <summary>Whether a stamp was out of order by more than the <see cref="Tolerance"/>.</summary>
    public bool HasJumped { get; private set; }

    public bool IsAhead(DateTimeOffset stamp) => stamp - now > Tolerance;

    /// <summary>Takes the next stamp.</summary>
    public StampOrder Add(DateTimeOffset stamp)
    {
        var order = IsAhead(stamp) ? StampOrder.Ahead : stamp < Latest ? StampOrder.Behind : StampOrder.InOrder;
        HasJumped |= order == StampOrder.Ahead || Latest - stamp > Tolerance;
        if (order == StampOrder.InOrder)
            Latest = stamp;
        return order;
    }
}
