using System.Text.Json.Serialization;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>A pending timer in the queue of its partition, or what counts under its name.</summary>
/// <param name="Timer">The timer: it follows from the stream of its aggregate and its name there.</param>
/// <param name="At">When its command is due.</param>
/// <param name="Version">The version of the stream that scheduled it: another one stands for another command under the same name.</param>
/// <param name="Command">The command; null beside the queue.</param>
internal sealed record TimerRow(Guid Timer, DateTimeOffset At, long Version, StoredCommand? Command)
{
    /// <summary>The timer as it is recorded when it ends.</summary>
    [JsonIgnore]
    public EndedTimer Ended => new(Timer, At, Version);

    /// <summary>The row of a <see cref="TimerAdopted"/>, which <see cref="TimerTable"/> must not mention; null for other events.</summary>
    public static TimerRow? AdoptedBy(ProjectedEvent projected) =>
        projected.Body is TimerAdopted e ? new(e.Timer, e.At, projected.Recorded.Version.Value, e.Command) : null;

    /// <summary>The same for a <see cref="TimerRedacted"/>.</summary>
    public static TimerRow? RedactedBy(ProjectedEvent projected) =>
        projected.Body is TimerRedacted e ? new(e.Timer.Timer, e.Timer.At, e.Timer.Version, e.Command) : null;
}
