namespace Daybook.Projections;

/// <summary>The exception thrown when a projection cannot apply an event.</summary>
/// <remarks>The projection is reported as parked at that event, and other projections continue.</remarks>
public sealed class PoisonEventException(string projection, RecordedEvent recorded, Exception inner)
    : DaybookException(ErrorCode.PoisonEvent, Describe(projection, recorded, inner), inner)
{
    /// <summary>The event that could not be applied.</summary>
    public RecordedEvent Recorded { get; } = recorded;

    /// <summary>What an error in the code of a projection or outlet means: the event is poison, unless the error is an outage.</summary>
    internal static DaybookException UnlessOutage(string projection, RecordedEvent recorded, Exception error) =>
        TransientErrors.IsOutage(error)
            ? new DaybookException(ErrorCode.Unavailable, Describe(projection, recorded, error), error)
            : new PoisonEventException(projection, recorded, error);

    private static string Describe(string projection, RecordedEvent recorded, Exception inner)
    {
        ArgumentNullException.ThrowIfNull(recorded);
        ArgumentNullException.ThrowIfNull(inner);
        var label = ProjectionId.LabelOf(projection, $"Projection '{projection}'");
        return $"{label} failed on event '{recorded.Type}' at {recorded.Position} of stream '{recorded.Stream}': " +
            ExceptionText.Describe(inner);
    }
}
