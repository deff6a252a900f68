namespace Daybook;

/// <summary>A timer: a command that the book will send at a given time.</summary>
/// <remarks><see cref="Decision.Schedule"/> emits it, and tests compare it like an event.</remarks>
public sealed record ScheduledCommand(object Command, DateTimeOffset At, string Name);

/// <summary>The event that records that a scheduled command was cancelled. A handler emits it by calling <c>Decision.Cancel</c>.</summary>
[EventType("daybook.command-cancelled.v1", ChangesState = false)]
public sealed record CancelledCommand(string Name);
