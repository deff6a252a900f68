namespace Daybook.Core.Consumers;

/// <summary>
/// The events of a partition that may have killed its last holders: those that existed when it was taken over. They stop being suspect
/// after a minute, because a write for each event would slow down a long backlog. If the culprit comes later, it crashes the next holders
/// nearer to it.
/// </summary>
/// <param name="end">Where the journal ended at the takeover.</param>
/// <param name="time">The clock.</param>
internal sealed class SuspectEvents(JournalOffset end, TimeProvider time)
{
    private static readonly TimeSpan s_longest = TimeSpan.FromMinutes(1);

    private long? _firstDelivery;

    public bool IsInTime => _firstDelivery is not { } first || time.GetElapsedTime(first) < s_longest;

    /// <summary>Called for each event as it is delivered.</summary>
    public bool Includes(RecordedEvent recorded) =>
        recorded.Position.Offset < end && time.GetElapsedTime(_firstDelivery ??= time.GetTimestamp()) < s_longest;
}
