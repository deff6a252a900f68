namespace Daybook.Orleans;

/// <summary>How the events and states of Orleans grains are stored, set by <c>AddGrainStreams</c>.</summary>
public sealed class GrainStreamOptions
{
    /// <summary>
    /// Whether each state and event is compared with what the grain storage serializer reads back, so that a call fails instead of losing
    /// a member. Default true. False only checks that it can be read.
    /// </summary>
    public bool ComparesValues { get; set; } = true;

    /// <summary>
    /// The generation number of <c>JournaledGrain</c> snapshots. Snapshots from another generation are ignored. Change it after a change to
    /// how events are applied that Daybook cannot detect, such as one in configuration. Default 0.
    /// </summary>
    public int SnapshotGeneration { get; set; }
}
