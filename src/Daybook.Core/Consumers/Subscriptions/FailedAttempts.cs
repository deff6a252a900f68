using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>Counts the failed attempts at the events of a held partition, and continues the counts of earlier holders. Safe for many
/// threads.</summary>
/// <param name="partition">The partition.</param>
/// <param name="stored">What the subscription has recorded, for all partitions.</param>
/// <param name="time">The clock.</param>
internal sealed class FailedAttempts(PartitionId partition, IEnumerable<AttemptRecord> stored, TimeProvider time)
{
    /// <summary>After so many an event is parked.</summary>
    public const int Most = 5;

    /// <summary>The pauses between attempts: 1, 2, 4 and 8 seconds, and longer while there is no room to park.</summary>
    public static readonly Backoff Backoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(64));

    private readonly Lock _lock = new();
    private volatile AttemptRecord[] _all = [.. stored.Where(record => record.Partition == partition.Value)];

    public IReadOnlyList<AttemptRecord> All => _all;

    /// <summary>How many attempts at an event have failed, and what is left of the pause after the last. There is no pause after the
    /// first: it may have been a loop that stopped on purpose, such as one over <c>Take(10)</c>.</summary>
    public (int Count, TimeSpan Pause) Of(RecordedEvent recorded)
    {
        if (_all is not { Length: > 0 } all || Array.Find(all, record => record.Event == AttemptRecord.KeyOf(recorded)) is not { } found)
            return default;
        var pause = found.Count > 1 ? Backoff.After(found.Count) : TimeSpan.Zero;
        return (found.Count, TimeSpan.FromTicks(Math.Clamp((found.At + pause - time.GetUtcNow()).Ticks, 0, pause.Ticks)));
    }

    public void Note(DeliveredEvent failed) => Replace(failed.Stored, failed.Attempt);

    /// <summary>The event is done or parked.</summary>
    public void Forget(RecordedEvent recorded)
    {
        if (_all.Length > 0)
            Replace(recorded, 0);
    }

    private void Replace(RecordedEvent recorded, int count)
    {
        var key = AttemptRecord.KeyOf(recorded);
        lock (_lock)
        {
            var others = Array.FindAll(_all, record => record.Event != key);
            _all = count == 0 ? others : [.. others, AttemptRecord.Of(recorded, count, time.GetUtcNow())];
        }
    }
}
