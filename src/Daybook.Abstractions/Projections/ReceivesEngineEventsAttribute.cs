namespace Daybook.Projections;

/// <summary>Subscribes a projection or reaction to the listed built-in Daybook events, such as <c>EventRedacted</c>.</summary>
/// <remarks>
/// These are in addition to the events that Daybook detects in its code. Use it where Daybook cannot inspect that code, as in a trimmed or
/// native AOT application. Other engine events stay hidden, and a failure on a declared event is treated like any other failure. You can
/// also apply it to the method that you pass as <c>select</c> to <c>AddOutlet</c>, which maps events to broker messages.
/// </remarks>
/// <param name="events"><c>EventRedacted</c>, <c>CancelledCommand</c>, both or none.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ReceivesEngineEventsAttribute(params Type[] events) : Attribute
{
    /// <summary>The built-in Daybook event types, such as <c>EventRedacted</c>, that the marked projection or reaction receives.</summary>
    public IReadOnlyList<Type> Events { get; } = events;
}
