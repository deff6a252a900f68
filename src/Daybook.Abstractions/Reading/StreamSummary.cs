namespace Daybook;

/// <summary>A stream's name, version and last event time, as returned when listing streams.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="Version">How many events it has.</param>
/// <param name="LastEventAt">When the stream's last event was recorded; null if that event has been deleted from the event log.</param>
public sealed record StreamSummary(StreamId Stream, StreamVersion Version, DateTimeOffset? LastEventAt);
