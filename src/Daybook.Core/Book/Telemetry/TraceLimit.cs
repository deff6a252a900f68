using System.Diagnostics;

namespace Daybook;

/// <summary>
/// Limits how many traces begin a second, evenly spread; after a rest a second's worth may begin together (the generic cell rate algorithm,
/// ITU-T I.371). Safe for many threads.
/// </summary>
/// <param name="perSecond">How many; zero for none.</param>
internal sealed class TraceLimit(int perSecond)
{
    private readonly long _interval = perSecond == 0 ? 0 : Stopwatch.Frequency / perSecond;
    private long _due = perSecond == 0 ? long.MaxValue : 0;

    /// <param name="now">The present <see cref="Stopwatch.GetTimestamp"/>.</param>
    public bool Allows(long now)
    {
        var due = Volatile.Read(ref _due);
        while (due <= now)
        {
            var found = Interlocked.CompareExchange(ref _due, Math.Max(due, now - Stopwatch.Frequency) + _interval, due);
            if (found == due)
                return true;
            due = found;
        }
        return false;
    }
}
