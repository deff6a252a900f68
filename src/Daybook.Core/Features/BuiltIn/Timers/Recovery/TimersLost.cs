using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>An earlier release truncated a partition, and the sink did not have its timers either. Recorded in the partition's own stream;
/// <see cref="FailedTimers"/> parks at it until an operator has taken note.</summary>
/// <param name="Before">The offset at which the journal was cut.</param>
[EventType(EngineEvents.Lost, ChangesState = false)]
internal sealed record TimersLost(long Before)
{
    public DaybookException ToError() => new(ErrorCode.Truncated,
        $"Timers that were set before offset {Before} are lost, if any were pending: an earlier release truncated their events, and the " +
        "read models do not have them. Later timers are sent. Set the lost ones again, then retry this event to clear the report.");
}
