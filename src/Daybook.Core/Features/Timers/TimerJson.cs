using System.Text.Json.Serialization;

namespace Daybook.Core.Features;

/// <summary>How the documents of timers are written in programs without reflection.</summary>
[JsonSerializable(typeof(TimerRow))]
internal sealed partial class TimerJson : JsonSerializerContext;
