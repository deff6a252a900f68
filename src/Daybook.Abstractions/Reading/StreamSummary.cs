namespace Daybook;

/// <summary>A stream's name, version and last event time, as returned when listing streams.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="Version">How many events it has.</param>
/// <param name="LastEventAt">When its last event was recorded; null when that event was truncated.</param>
public sealed record StreamSummary(StreamId Stream, StreamVersion Version, DateTimeOffset? LastEventAt);
