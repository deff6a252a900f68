namespace Daybook.Core.Log;

/// <summary>
/// How a consumer has advanced, as points <c>[time, offset]</c> with the time in Unix seconds: by that time it had handled every record
/// before the offset, so the commands that it sent for them were recorded. A restore to an earlier state looks up its progress here.
/// </summary>
internal static class ProgressHistory
{
    public const int Time = 0;
    public const int Offset = 1;

    /// <summary>Thinning leaves no gap longer than this fraction of its age. Ten years then take about 200 points.</summary>
    private const int AgePerGap = 8;

    private static readonly long s_lastTime = DateTimeOffset.MaxValue.ToUnixTimeSeconds() + 1;

    /// <summary>The time is rounded up, because a point must not claim progress too early.</summary>
    public static long[] Point(DateTimeOffset now, JournalOffset next) => [Math.Max(0, now.ToUnixTimeSeconds() + 1), next.Value];

    public static bool IsPoint(long[]? point) => point is [>= 0 and var time, >= 0] && time <= s_lastTime;

    /// <summary>Drops points that are close to their neighbors for their age. Keeps the first and the last. A clock that
    /// was set back leaves a gap too.</summary>
    public static List<long[]> Thin(IReadOnlyList<long[]> points)
    {
        var (kept, now) = (new List<long[]> { points[0] }, points[^1][Time]);
        for (var i = 1; i < points.Count; i++)
        {
            var next = points[Math.Min(i + 1, points.Count - 1)][Time];
            var gap = Math.Max(Math.Abs(next - kept[^1][Time]), points[i][Time] - next);
            if (i == points.Count - 1 || gap * AgePerGap > Math.Abs(now - next))
                kept.Add(points[i]);
        }
        return kept;
    }

    public static DateTimeOffset TimeOf(long[] point) => DateTimeOffset.FromUnixTimeSeconds(Math.Min(point[Time], s_lastTime - 1));

    /// <summary>The first point, and the others that are known to be written before a time.</summary>
    /// <param name="points">The points.</param>
    /// <param name="time">The time.</param>
    /// <param name="now">A time by which all had been written.</param>
    public static List<long[]> Before(IReadOnlyList<long[]> points, DateTimeOffset time, DateTimeOffset now)
    {
        var (clock, count) = (new JournalClock(now), 1);
        for (var i = 0; i < points.Count && clock.Latest <= time; i++)
        {
            if (clock.Add(TimeOf(points[i])) == StampOrder.InOrder && clock.Latest <= time)
                count = i + 1;
        }
        return [.. points.Take(count)];
    }

    public static List<long[]> Within(IReadOnlyList<long[]> points, JournalOffset start, JournalOffset end) =>
        [.. points.Select(point => new[] { point[Time], Math.Min(Math.Max(point[Offset], start.Value), end.Value) })];

    /// <summary>The offset before the points first pass a time in Unix seconds; at least that of the first.</summary>
    public static JournalOffset At(IReadOnlyList<long[]> points, long time) =>
        new(points.TakeWhile(point => point[Time] <= time).LastOrDefault(points[0])[Offset]);
}
