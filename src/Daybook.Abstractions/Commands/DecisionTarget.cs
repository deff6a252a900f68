namespace Daybook;

/// <summary>
/// The aggregate that a handler has selected with <c>Decision.On(key)</c>. Call <see cref="Emit"/> to add an event to that aggregate.
/// </summary>
/// <param name="Before">
/// The handler's decision before this aggregate was selected with <c>On</c>. It holds the events emitted so far.
/// </param>
/// <param name="Key">The aggregate's key, as it appears in the command.</param>
public readonly record struct DecisionTarget(Decision Before, object Key)
{
    internal Type? StateType { get; init; }

    /// <summary>Emits an event on the selected aggregate.</summary>
    /// <param name="event">A value of a registered event type.</param>
    public Decision Emit(object @event)
    {
        ArgumentNullException.ThrowIfNull(Key);
        ArgumentNullException.ThrowIfNull(@event);
        return (Before ?? Decision.Nothing).Plus(new Emission(Key, @event) { StateType = StateType });
    }

    /// <summary>Schedules a command to be sent at the given time, as a named timer of the aggregate selected with <c>On</c>.</summary>
    /// <remarks>See <see cref="Decision.Schedule"/>.</remarks>
    public Decision Schedule(object command, DateTimeOffset at, string name) => Emit(new ScheduledCommand(command, at, name));

    /// <summary>Cancels the scheduled command with the given name, for the aggregate selected with <c>On</c>.</summary>
    /// <remarks>See <see cref="Decision.Cancel"/>.</remarks>
    public Decision Cancel(string name) => Emit(new CancelledCommand(name));
}

/// <summary>Extension methods for adding another aggregate's events to a decision.</summary>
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
