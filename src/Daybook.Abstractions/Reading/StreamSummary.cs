namespace Daybook;

/// <summary>A stream's name, version and last event time, as returned when listing streams.</summary>
/// <param name="Stream">The stream's id, such as <c>account/alice</c>.</param>
/// <param name="Version">The stream's version: the number of events that have been appended to it.</param>
/// <param name="LastEventAt">When the stream's last event was recorded; null if that event has been deleted from the event log.</param>
public sealed record StreamSummary(StreamId Stream, StreamVersion Version, DateTimeOffset? LastEventAt);
