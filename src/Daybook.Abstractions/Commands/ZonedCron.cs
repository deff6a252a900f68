using Cronos;

namespace Daybook;

/// <summary>
/// Finds the times of a cron expression in a zone, from the zone's offsets alone. Cronos would ask .NET which local times are skipped or
/// repeated, and gets wrong answers where daylight saving is negative, as in Ireland and Morocco.
/// </summary>
/// <param name="expression">The parsed expression.</param>
/// <param name="fields">Its text, split at white space.</param>
/// <param name="zone">The zone.</param>
internal sealed class ZonedCron(CronExpression expression, string[] fields, TimeZoneInfo zone)
{
    /// <summary>No zone changes its offset twice within this many seconds.</summary>
    private const long Day = 24 * 60 * 60;

    private readonly bool _runsInRepeatedTime = fields is [var macro]
        ? macro.StartsWith("@every", StringComparison.OrdinalIgnoreCase) || macro.Equals("@hourly", StringComparison.OrdinalIgnoreCase)
        : fields[..^3].Any(field => field.AsSpan().ContainsAny("*?-/"));

    public TimeZoneInfo Zone => zone;

    /// <returns>Null if the expression matches no later time.</returns>
    public DateTimeOffset? After(DateTimeOffset time)
    {
        var from = time.ToUnixTimeSeconds();
        var offset = OffsetAt(from);
        while (expression.GetNextOccurrence(Instant(from + offset).UtcDateTime) is { } local)
        {
            var next = new DateTimeOffset(local).ToUnixTimeSeconds() - offset;
            if (JumpUntil(next, from, offset) is { } jump)
            {
                if (next < jump + OffsetAt(jump) - offset) // the jump skips it
                    return TimeZoneInfo.ConvertTime(Instant(jump), zone);
                from = jump - 1;
                offset = OffsetAt(jump);
            }
            else if (_runsInRepeatedTime || !IsRepeated(next))
                return TimeZoneInfo.ConvertTime(Instant(next), zone);
            else
                from = next;
        }
        return null;
    }

    private static DateTimeOffset Instant(long second) => DateTimeOffset.FromUnixTimeSeconds(second);

    private long OffsetAt(long second) => (long)zone.GetUtcOffset(Instant(second)).TotalSeconds;

    /// <summary>Whether the clock has shown this time before.</summary>
    private bool IsRepeated(long second) =>
        OffsetAt(second - Day) - OffsetAt(second) is > 0 and var setBack && OffsetAt(second - setBack) != OffsetAt(second);

    /// <summary>The first second after <paramref name="from"/> that has another offset; null if there is none until the end.</summary>
    private long? JumpUntil(long end, long from, long offset)
    {
        var to = Math.Min(from + Day, end);
        for (; OffsetAt(to) == offset; to = Math.Min(to + Day, end))
        {
            if (to == end)
                return null;
            from = to;
        }
        while ((from + to) / 2 is var middle && to - from > 1)
        {
            if (OffsetAt(middle) == offset)
                from = middle;
            else
                to = middle;
        }
        return to;
    }
}
