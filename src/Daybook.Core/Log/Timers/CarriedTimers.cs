using System.Text.Json.Serialization;

namespace Daybook.Core.Log;

/// <summary>What the manifest of a truncated journal says about the timers that the deleted records had set.</summary>
/// <param name="Ledger">The <see cref="TimerLedger"/> with those that were still pending; null when none was.</param>
/// <param name="Next">From here on a feed reads every event. An earlier record may commit events that were prepared before the cut.</param>
internal sealed record CarriedTimers(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] LedgerId? Ledger, JournalOffset Next)
{
    /// <summary>Whether an earlier release truncated the journal too, and its timers have not been adopted yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPartial { get; init; }
}
