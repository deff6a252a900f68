using System.Globalization;

namespace Daybook.Core.Log;

/// <summary>The failed attempts at an event that is neither done nor parked.</summary>
/// <param name="Partition">The partition of the event. Its holder maintains the record.</param>
/// <param name="Event">A hash of its stream and version (<see cref="KeyOf"/>), which a restore or re-partitioning does not change.</param>
/// <param name="Count">How many attempts have failed.</param>
/// <param name="At">When the last one did.</param>
internal sealed record AttemptRecord(int Partition, string Event, int Count, DateTimeOffset At)
{
    public static AttemptRecord Of(RecordedEvent recorded, int count, DateTimeOffset at) =>
        new(recorded.Position.Partition.Value, KeyOf(recorded), count, at);

    public static string KeyOf(RecordedEvent recorded) =>
        NameBasedId.Of(recorded.Stream.Value, recorded.Version.Value.ToString(CultureInfo.InvariantCulture)).ToString("N")[..12];
}
