namespace Daybook.Projections;

/// <summary>
/// Declares which of Daybook's built-in events, such as <c>EventRedacted</c>, a projection, reaction or outlet selector receives.
/// </summary>
/// <remarks>
/// These are in addition to the events that Daybook detects in its code. Use it where Daybook cannot inspect that code, as in a trimmed or
/// native AOT application. Other engine events stay hidden, and a failure on a declared event is treated like any other failure.
/// </remarks>
/// <param name="events"><c>EventRedacted</c>, <c>CancelledCommand</c>, both or none.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ReceivesEngineEventsAttribute(params Type[] events) : Attribute
{
    /// <summary>The event types.</summary>
    public IReadOnlyList<Type> Events { get; } = events;
}
