namespace Daybook.Orleans;

/// <summary>How the events and states of Orleans grains are stored, set by <c>AddGrainStreams</c>.</summary>
public sealed class GrainStreamOptions
{
    /// <summary>
    /// Whether to check that each grain state and event is unchanged after a serialization round trip, so that a write fails instead of
    /// silently losing data. Default true. If false, the value only has to deserialize.
    /// </summary>
    public bool ComparesValues { get; set; } = true;

    /// <summary>
    /// A number that you change to invalidate all <c>JournaledGrain</c> snapshots. Change it when grains apply events differently for a
    /// reason that Daybook cannot detect, such as a new configuration value. Default 0.
    /// </summary>
    public int SnapshotGeneration { get; set; }
}
