namespace Daybook.Core.Model;

/// <summary>The point at which a feature sends the events of a decision to further aggregates, as tags do.</summary>
internal interface IEventRouter
{
    /// <summary>Whether any of these events may need routing. Every command of one aggregate asks, so it must be quick.</summary>
    bool Concerns(List<Emission> emissions);

    /// <summary>Finds the aggregates that an event belongs to. Those that are not locked yet are locked, and the command is decided
    /// again.</summary>
    /// <param name="event">The event, or its <see cref="EventData"/>.</param>
    /// <param name="emittedFor">The aggregate that the handler emitted it for; null if that is left open.</param>
    /// <param name="named">The aggregates that the command names.</param>
    /// <param name="naming">How the book spells keys.</param>
    /// <param name="owners">Empty; receives the aggregates. If it stays empty, the event goes where it was emitted.</param>
    /// <returns>The event as it is written to each of them.</returns>
    object Route(object @event, Target? emittedFor, ReadOnlySpan<Target> named, BookNaming naming, List<Target> owners);
}
