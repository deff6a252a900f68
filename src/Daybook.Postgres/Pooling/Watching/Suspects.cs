namespace Daybook.Postgres.Watching;

/// <summary>A transaction of this book without a sign of life.</summary>
/// <param name="Backend">The server's process id.</param>
/// <param name="Began">When the transaction began, in microseconds, which tells it from the backend's next one.</param>
/// <param name="StalledAt">When the last message of an unmarked transaction arrived; null for a marked one.</param>
internal readonly record struct Suspect(int Backend, long Began, long? StalledAt);

/// <summary>What one look found out about a suspect.</summary>
/// <param name="Suspect">The transaction.</param>
/// <param name="Stalled">How long an unmarked transaction has been waiting for its client, by the server's clock.</param>
/// <param name="MayEnd">Whether it is in the way, or of a kind that is ended even if nothing waits for it.</param>
internal readonly record struct Sighting(Suspect Suspect, TimeSpan Stalled, bool MayEnd);

/// <summary>Decides when a suspect counts as abandoned. One caller at a time.</summary>
internal sealed class Suspects(TimeSpan patience)
{
    /// <summary>A long gap between two looks proves nothing: the server or this process may have been frozen.</summary>
    private readonly TimeSpan _longestGap = TimeSpan.FromTicks(Math.Max(2 * ActivitySurvey.Beat.Ticks, patience.Ticks / 4));
    private Dictionary<Suspect, TimeSpan> _observed = [];
    private long _lookedAt;

    /// <summary>Whether a later look will end a transaction, unless that shows a sign of life.</summary>
    internal bool ArePending { get; private set; }

    /// <summary>Notes a look. A suspect that it lacks starts over.</summary>
    /// <param name="found">The transactions without a sign of life.</param>
    /// <param name="limit">How long one may be observed like that; at most the patience.</param>
    /// <returns>The transactions to end.</returns>
    internal List<Suspect> Observe(List<Sighting> found, TimeSpan limit)
    {
        var gap = TimeSpan.FromTicks(Math.Min(TimeProvider.System.GetElapsedTime(_lookedAt).Ticks, _longestGap.Ticks));
        var earlier = _observed;
        _lookedAt = TimeProvider.System.GetTimestamp();
        _observed = found.ToDictionary(
            seen => seen.Suspect, seen => earlier.TryGetValue(seen.Suspect, out var sum) ? sum + gap : TimeSpan.Zero);
        ArePending = found.Exists(seen => seen.MayEnd);
        return [.. found.Where(seen => seen.MayEnd && earlier.ContainsKey(seen.Suspect)
            && (_observed[seen.Suspect] >= limit || seen.Stalled >= patience)).Select(seen => seen.Suspect)];
    }

    internal void Clear()
    {
        _observed.Clear();
        ArePending = false;
    }
}
