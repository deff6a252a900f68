using Daybook.Core.Modeling;
using Daybook.Core.Records;

namespace Daybook.Core.Inputs;

/// <summary>A linearizable look at one stream: its version, where its events stand, and its state if a model is given.</summary>
internal sealed class ReadRequest(StreamId stream, AggregateModel? model) : Request<StreamView>
{
    public StreamId Stream { get; } = stream;

    public AggregateModel? Model { get; } = model;

    /// <summary>True for a look at the committed events only: it has no state and does not wait for the lock of the stream.</summary>
    public bool SkipsLock { get; init; }
}

/// <summary>A stream as of the moment of a read.</summary>
/// <param name="Version">How many events it has.</param>
/// <param name="Last">The record of the last.</param>
/// <param name="Snapshot">Its newest snapshot.</param>
/// <param name="SnapshotVersion">The version the snapshot folds; 0 when there is none.</param>
/// <param name="State">The fold, when a model was given.</param>
internal sealed record StreamView(long Version, Location Last, Location Snapshot, long SnapshotVersion, object? State)
{
    /// <summary>A stream without events.</summary>
    public static StreamView Empty { get; } = new(0, Location.None, Location.None, 0, null);
}
