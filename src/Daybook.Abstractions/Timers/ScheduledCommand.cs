namespace Daybook;

/// <summary>A timer: a command that the book sends at a time. <see cref="Decision.Schedule"/> emits it;
/// tests compare it as an event.</summary>
public sealed record ScheduledCommand(object Command, DateTimeOffset At, string Name);

/// <summary>The cancellation of a pending timer. <see cref="Decision.Cancel"/> emits it.</summary>
[EventType("daybook.command-cancelled.v1", ChangesState = false)]
public sealed record CancelledCommand(string Name);
