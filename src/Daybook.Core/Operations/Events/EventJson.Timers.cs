using Daybook.Core.Features;
using Daybook.Core.Model;

namespace Daybook.Core.Operations;

/// <summary>What the tool needs to know about the engine's own events.</summary>
internal sealed partial record EventJson
{
    /// <summary>The values of <see cref="Timer"/>. A timer has ended if it has fired, or was cancelled or replaced.</summary>
    public const string PendingTimer = "pending", EndedTimer = "ended";

    /// <summary>The stored names of event types.</summary>
    public const string TimerSet = EngineEvents.Scheduled, TimerCancelled = EngineEvents.Cancelled, TimersEnded = EngineEvents.Ended,
        Erasure = DataSubjectForgotten.Type;

    /// <inheritdoc cref="EngineEvents.IsPartitionStream(StreamId)"/>
    public static bool IsPartitionStream(StreamId stream) => EngineEvents.IsPartitionStream(stream);

    /// <inheritdoc cref="EngineEvents.Has"/>
    public static bool IsOfEngine(string type) => EngineEvents.Has(type);

    /// <summary>Whether a body has encrypted members.</summary>
    public static bool HasPersonalData(RecordedEvent recorded) => SealedBody.IndexIn(recorded.Data.Span) >= 0;

    /// <inheritdoc cref="TimerBodies.TimerOf"/>
    public static Guid? TimerOf(RecordedEvent recorded) => TimerBodies.TimerOf(recorded);

    /// <inheritdoc cref="TimerBodies.EndedBy"/>
    public static List<(Guid Timer, long Version)>? TimersEndedBy(RecordedEvent recorded) => TimerBodies.EndedBy(recorded);

    /// <inheritdoc cref="TimerBodies.End"/>
    public static byte[] EndOfTimers(RecordedEvent sample, IEnumerable<RecordedEvent> scheduled) => TimerBodies.End(sample, scheduled);
}
