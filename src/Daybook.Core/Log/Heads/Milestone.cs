using System.Buffers.Binary;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>A snapshot that a read as of a time can start from. Layout in docs/internals/journal-format.md.</summary>
/// <param name="Latest">No event up to its version has a later time, in UTC ticks.</param>
/// <param name="Version">The number of events that the snapshot folds.</param>
/// <param name="Last">The record of the last of them; none if it is unknown.</param>
/// <param name="Snapshot">The snapshot.</param>
internal sealed record Milestone(long Latest, long Version, Location Last, Location Snapshot)
{
    /// <summary>The start of a stream.</summary>
    public static Milestone Start { get; } = new(0, 0, Location.None, Location.None);

    /// <summary>Whether <see cref="Latest"/> covers only the events that a replay has seen.</summary>
    public bool IsPartial { get; init; }

    public static Milestone Read(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var decoder = new RecordDecoder(value);
        return new(BinaryPrimitives.ReadInt64BigEndian(key[^(2 * sizeof(long))..]),
            BinaryPrimitives.ReadInt64BigEndian(key[^sizeof(long)..]), decoder.ReadLocation(), decoder.ReadLocation());
    }

    /// <summary>Completes partial milestones with the head that the runs have, and sorts all as their keys are.</summary>
    /// <param name="noted">Newest first. Of two for one version, the newer stays.</param>
    /// <param name="older">The head; only needed if a milestone is partial.</param>
    public static List<Milestone> Complete(List<Milestone> noted, StoredHead older)
    {
        if (noted is [{ IsPartial: false, Latest: > 0 }]) // as for most streams in a flush
            return noted;
        return
        [
            .. noted.Where(each => !each.IsPartial || older.Times.Undated == 0)
                .Select(each => each.IsPartial ? each with { Latest = Math.Max(each.Latest, older.Times.Latest), IsPartial = false } : each)
                .Where(each => each.Latest > 0).DistinctBy(each => each.Version).OrderBy(each => (each.Latest, each.Version)),
        ];
    }

    public void Write(RecordEncoder encoder)
    {
        encoder.WriteLocation(Last);
        encoder.WriteLocation(Snapshot);
    }
}
