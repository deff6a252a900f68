namespace Daybook.Projections;

/// <summary>
/// Declares the hidden events of the engine that a projection, a reaction or the selector of an outlet handles, in addition to those that
/// its code is seen to mention. Use it where Daybook cannot read all of that code, as in a trimmed or native program. The consumer then
/// gets no other hidden event, and a failure at a declared one is treated like any other failure.
/// </summary>
/// <param name="events"><c>EventRedacted</c>, <c>CancelledCommand</c>, both or none.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ReceivesEngineEventsAttribute(params Type[] events) : Attribute
{
    /// <summary>The event types.</summary>
    public IReadOnlyList<Type> Events { get; } = events;
}
