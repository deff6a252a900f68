using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>A redaction has changed the command of a timer. The event that set the timer is changed too, so this one only brings the timer
/// table up to date.</summary>
/// <param name="Timer">The timer.</param>
/// <param name="Command">Its command from now on.</param>
[EventType(EngineEvents.TimerRedacted, ChangesState = false)]
internal sealed record TimerRedacted(EndedTimer Timer, StoredCommand Command);
