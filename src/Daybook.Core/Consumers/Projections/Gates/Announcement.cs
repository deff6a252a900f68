namespace Daybook.Projections;

/// <summary>
/// Tracks when a projection's version was first seen announced in the sink. Readers of another version trust their last verdict for a
/// while, and would miss what this version shows during that time. Safe for many threads.
/// </summary>
/// <param name="trusted">How long those readers trust a verdict.</param>
/// <param name="time">The clock.</param>
internal sealed class Announcement(TimeSpan trusted, TimeProvider time)
{
    private const long Never = long.MinValue;

    private long _seenAt = Never;

    public void Observe(VersionSurvey survey)
    {
        if (survey.IsAnnounced)
            Interlocked.CompareExchange(ref _seenAt, time.GetTimestamp(), Never);
    }

    /// <summary>Whether the readers of all other versions have had the time to notice this one.</summary>
    public bool IsNoticed => Interlocked.Read(ref _seenAt) is not Never and var seenAt && time.GetElapsedTime(seenAt) >= trusted;
}
