namespace Daybook.Core.Log;

/// <summary>
/// How a reaction has advanced, as points <c>[time, offset]</c> with the time in Unix seconds: by that time it had handled every record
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

    /// <summary>Drops points that are close to their neighbors for their age. Keeps the first and the last.</summary>
    public static List<long[]> Thin(IReadOnlyList<long[]> points)
    {
        var (kept, now) = (new List<long[]> { points[0] }, points[^1][Time]);
        for (var i = 1; i < points.Count; i++)
        {
            if (i == points.Count - 1 || (points[i + 1][Time] - kept[^1][Time]) * AgePerGap > now - points[i + 1][Time])
                kept.Add(points[i]);
        }
        return kept;
    }

    /// <summary>The first point, and the others up to a time.</summary>
    public static List<long[]> Before(IReadOnlyList<long[]> points, DateTimeOffset time) =>
        [.. points.Where((point, i) => i == 0 || point[Time] <= time.ToUnixTimeSeconds())];

    public static List<long[]> Within(IReadOnlyList<long[]> points, JournalOffset start, JournalOffset end) =>
        [.. points.Select(point => new[] { point[Time], Math.Min(Math.Max(point[Offset], start.Value), end.Value) })];

    /// <summary>The offset of the last point up to a time in Unix seconds, or that of the first.</summary>
    public static JournalOffset At(IReadOnlyList<long[]> points, long time) =>
        new(points.LastOrDefault(point => point[Time] <= time, points[0])[Offset]);
}
