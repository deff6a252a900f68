using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Stands for a <see cref="CommandScheduled"/> that an earlier release truncated, and has its version. It is made from the
/// timer's row in the sink, which does not have the timer's name.</summary>
/// <param name="Timer">The timer.</param>
/// <param name="At">When its command is due.</param>
/// <param name="Command">The command.</param>
[EventType(EngineEvents.Adopted, ChangesState = false)]
internal sealed record TimerAdopted(Guid Timer, DateTimeOffset At, StoredCommand Command);
