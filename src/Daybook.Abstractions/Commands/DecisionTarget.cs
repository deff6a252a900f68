namespace Daybook;

/// <summary>A decision, and the aggregate that its next event belongs to.</summary>
/// <param name="Before">What was decided before.</param>
/// <param name="Key">The key as it stands in the command.</param>
public readonly record struct DecisionTarget(Decision Before, object Key)
{
    internal Type? StateType { get; init; }

    /// <summary>Records an event on the aggregate.</summary>
    /// <param name="event">A value of a registered event type.</param>
    public Decision Emit(object @event)
    {
        ArgumentNullException.ThrowIfNull(Key);
        ArgumentNullException.ThrowIfNull(@event);
        return (Before ?? Decision.Nothing).Plus(new Emission(Key, @event) { StateType = StateType });
    }

    /// <summary>Has the book send a command at a time, by a timer of the aggregate: <see cref="Decision.Schedule"/>.</summary>
    public Decision Schedule(object command, DateTimeOffset at, string name) => Emit(new ScheduledCommand(command, at, name));

    /// <summary>Ends a timer of the aggregate; see <see cref="Decision.Cancel"/>.</summary>
    public Decision Cancel(string name) => Emit(new CancelledCommand(name));
}

/// <summary>Goes on with a decision over several aggregates.</summary>
public static class DecisionExtensions
{
    // An extension, since a class cannot have a static and an instance method of one name and signature.

    /// <inheritdoc cref="Decision.On(object)"/>
    public static DecisionTarget On(this Decision decision, object key)
    {
        ArgumentNullException.ThrowIfNull(decision);
        ArgumentNullException.ThrowIfNull(key);
        return new DecisionTarget(decision, key);
    }

    /// <inheritdoc cref="Decision.On{TState}"/>
    public static DecisionTarget On<TState>(this Decision decision, object key)
        where TState : class => decision.On(key) with { StateType = typeof(TState) };
}
