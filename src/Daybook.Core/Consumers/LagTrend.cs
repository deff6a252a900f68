namespace Daybook.Core.Consumers;

/// <summary>Tells from occasional looks whether a consumer falls behind on a partition. Not thread-safe.</summary>
internal sealed class LagTrend(TimeProvider time)
{
    private const int MostLooks = 32;

    private static readonly TimeSpan s_tolerated = TimeSpan.FromMinutes(1);

    private readonly List<(long At, long Head, long Lag)> _unfinished = [];
    private (long At, long Lag, long RisingSince)? _last;

    /// <summary>It falls behind if its lag has grown at every look for a minute. With bursts that never happens, so it also does if it has
    /// not finished what was there a minute ago, and has more to do than it had then.</summary>
    /// <returns>The rest of a sentence about the consumer; null if it keeps up or catches up.</returns>
    public string? Look(JournalOffset checkpoint, JournalOffset head)
    {
        var (now, lag) = (time.GetTimestamp(), Math.Max(0, head.Value - checkpoint.Value));
        var since = _last is { } last && lag > last.Lag && time.GetElapsedTime(last.At, now) <= s_tolerated ? last.RisingSince : now;
        _last = (now, lag, since);
        _unfinished.RemoveAll(look => look.Head <= checkpoint.Value);
        if (_unfinished is [var oldest, ..] && head.Value > oldest.Head && lag > oldest.Lag)
            since = Math.Min(since, oldest.At);
        if (_unfinished.Count == MostLooks)
            _unfinished.RemoveAt(MostLooks / 2);
        if (lag > 0)
            _unfinished.Add((now, head.Value, lag));
        return time.GetElapsedTime(since, now) is var growing && growing > s_tolerated
            ? $"is {lag} records behind, and has fallen further behind for {growing.TotalSeconds:F0} s"
            : null;
    }
}
