using System.Text.Json.Serialization;

namespace Daybook.Core.Features;

/// <summary>Serializes the events and documents of timers in programs without reflection.</summary>
[JsonSerializable(typeof(CommandScheduled))]
[JsonSerializable(typeof(CancelledCommand))]
[JsonSerializable(typeof(TimersEnded))]
[JsonSerializable(typeof(TimerAdopted))]
[JsonSerializable(typeof(TimersLost))]
[JsonSerializable(typeof(TimerRedacted))]
[JsonSerializable(typeof(TimerRow))]
internal sealed partial class TimerJson : JsonSerializerContext;
