using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>A stream as of the moment of a read.</summary>
/// <param name="Version">How many events it has.</param>
/// <param name="Last">The record of the last.</param>
/// <param name="Snapshot">Its newest snapshot.</param>
/// <param name="SnapshotVersion">The version the snapshot folds; 0 when there is none.</param>
/// <param name="State">The fold, when a model was given.</param>
internal sealed record StreamView(long Version, Location Last, Location Snapshot, long SnapshotVersion, object? State)
{
    /// <summary>A stored state that the model trusts, and that is no older than the snapshot; null if none is known.</summary>
    public InlineState? Inline { get; init; }

    /// <summary>Bounds for the times of its events. Only the view of a read has them.</summary>
    public StreamTimes Times { get; init; }

    /// <summary>A stream without events.</summary>
    public static StreamView Empty { get; } = new(0, Location.None, Location.None, 0, null);
}
