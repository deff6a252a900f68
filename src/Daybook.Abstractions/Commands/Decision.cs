using System.Runtime.InteropServices;

namespace Daybook;

/// <summary>
/// The return value of a command handler: the events to record, or a rejection. A decision is immutable, and has no effect until the
/// handler returns it.
/// </summary>
/// <example>
/// <code>
/// public static Decision Handle(Withdraw c, Account account) =>
///     account.Balance &lt; c.Amount ? Decision.Reject("insufficient-funds") : Decision.Emit(new Withdrawn(c.Amount));
/// </code>
/// </example>
public partial class Decision
{
    private readonly Decision? _before;
    private readonly Emission _last;

    private protected Decision()
    {
    }

    private protected Decision(Decision other) => (_before, _last, Count) = (other._before, other._last, other.Count);

    private Decision(Decision before, Emission last) => (_before, _last, Count) = (before, last, before.Count + 1);

    /// <summary>A decision that accepts the command without recording any events.</summary>
    public static Decision Nothing { get; } = new();

    /// <summary>The number of emitted events.</summary>
    public int Count { get; }

    /// <summary>Whether this decision is a <see cref="Rejection"/>.</summary>
    public bool IsRejected => this is Rejection;

    /// <summary>The rejection code, such as <c>insufficient-funds</c>; null if the command is accepted.</summary>
    public virtual string? Reason => null;

    /// <summary>A human-readable explanation of the rejection; null if none was given.</summary>
    public virtual string? Detail => null;

    /// <summary>What the sender gets, on its way from a <see cref="Decision{TResult}"/> to the journal; null for nothing.</summary>
    internal virtual object? Result => null;

    /// <summary>Gets one of the decision's events, with its aggregate's key, by zero-based index.</summary>
    /// <remarks>The cost is proportional to the number of events after it.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The index is negative, or not less than <see cref="Count"/>.</exception>
    public Emission this[int index]
    {
        get
        {
            ArgumentOutOfRangeException.ThrowIfNegative(index);
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, Count);
            var decision = this;
            while (decision.Count > index + 1)
                decision = decision._before!;
            return decision._last with { IsChained = false };
        }
    }

    /// <summary>Accepts the command and emits an event. If the handler has several aggregates, use <see cref="On(object)"/>.</summary>
    /// <param name="event">A value of a registered event type.</param>
    public static Decision Emit(object @event) => Nothing.And(@event);

    /// <summary>Selects, by key, the aggregate to record an event for: <c>Decision.On(c.From).Emit(withdrawn)</c>.</summary>
    /// <param name="key">The aggregate's key, as it appears in the command. It must not be null, even for an optional aggregate.</param>
    /// <remarks>If several aggregates of the command have this key, the key's type and the event select one. If they do not, the command
    /// fails; use <see cref="On{TState}"/>.</remarks>
    /// <example>
    /// <code>
    /// return Decision.On(c.From).Emit(new Withdrawn(c.Amount)).On(c.To).Emit(new Deposited(c.Amount));
    /// </code>
    /// </example>
    public static DecisionTarget On(object key) => Nothing.On(key);

    /// <summary>
    /// Selects the aggregate that gets the next event, by state type and key. Use it when aggregates of different types can have the same
    /// key: <c>Decision.On&lt;Customer&gt;(c.Customer).Emit(paid)</c>.
    /// </summary>
    /// <typeparam name="TState">The state type of one of the handler's parameters.</typeparam>
    /// <param name="key">The key as it appears in the command.</param>
    public static DecisionTarget On<TState>(object key)
        where TState : class => Nothing.On<TState>(key);

    /// <summary>Accepts the command and records the given events in order, for a handler that takes one aggregate.</summary>
    /// <remarks>An empty sequence returns <see cref="Nothing"/>.</remarks>
    public static Decision EmitAll(IEnumerable<object> events)
    {
        ArgumentNullException.ThrowIfNull(events);
        return events.Aggregate(Nothing, static (decision, @event) => decision.And(@event));
    }

    /// <summary>Rejects the command. The rejection is recorded, so a retry with the same command id gets the same outcome.</summary>
    /// <param name="reason">A short stable code, for example <c>insufficient-funds</c>.</param>
    /// <param name="detail">An optional human-readable explanation.</param>
    /// <exception cref="ArgumentException"><paramref name="reason"/> is null or empty.</exception>
    public static Rejection Reject(string reason, string? detail = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(reason);
        return new Rejection(reason, detail);
    }

    /// <summary>Returns a decision with one more event for the same aggregate: <c>Decision.Emit(opened).And(deposited)</c>.</summary>
    /// <remarks>The event goes to the previous event's aggregate or, if there is none, to the handler's only aggregate.</remarks>
    /// <exception cref="InvalidOperationException">This decision is a rejection.</exception>
    public Decision And(object @event)
    {
        ArgumentNullException.ThrowIfNull(@event);
        return Plus(_last with { Event = @event, IsChained = true });
    }

    /// <summary>Sets a timer that sends a command once, at the given time or later. Requires <c>AddTimers()</c> on the builder.</summary>
    /// <remarks>The timer belongs to the same aggregate as the decision's previous event.</remarks>
    /// <param name="command">The command to send.</param>
    /// <param name="at">The earliest time to send it. A time in the past means now.</param>
    /// <param name="name">
    /// The timer's name within its aggregate; 1 to 200 characters. Scheduling the same name again replaces the timer, and
    /// <see cref="Cancel"/> removes it.
    /// </param>
    /// <example>
    /// <code>
    /// return Decision.Emit(new Held()).Schedule(new Expire(c.Hold), c.Deadline, "expiry");
    /// </code>
    /// </example>
    public Decision Schedule(object command, DateTimeOffset at, string name) => And(new ScheduledCommand(command, at, name));

    /// <summary>
    /// Cancels a command that was scheduled under this name with <see cref="Schedule"/>. Does nothing if there is no such command, or it
    /// was already sent.
    /// </summary>
    /// <remarks>The name is looked up in the aggregate of the decision's previous event.</remarks>
    public Decision Cancel(string name) => And(new CancelledCommand(name));

    /// <summary>Adds a result value to return to the command's sender.</summary>
    /// <remarks>
    /// The handler's return type becomes <see cref="Decision{TResult}"/>. The result is recorded so that a retry gets the same value. The
    /// book's serializer must be able to write and read it.
    /// </remarks>
    /// <exception cref="InvalidOperationException">This decision is a rejection.</exception>
    public Decision<TResult> Return<TResult>(TResult result)
        where TResult : notnull
    {
        ArgumentNullException.ThrowIfNull(result);
        RefuseIfRejected("return a result");
        return new(this, result);
    }

    internal Decision Plus(Emission emission)
    {
        RefuseIfRejected("emit events");
        return new Decision(this, emission);
    }

    private void RefuseIfRejected(string what)
    {
        if (IsRejected)
            throw new InvalidOperationException($"The decision was rejected ({Reason}) and cannot {what}.");
    }

    /// <summary>Replaces the content of a list by the events.</summary>
    internal void CopyTo(List<Emission> emissions)
    {
        CollectionsMarshal.SetCount(emissions, Count);
        for (var decision = this; decision is { Count: > 0 }; decision = decision._before)
            emissions[decision.Count - 1] = decision._last;
    }
}

/// <summary>An event that a command handler has decided to record, with the key of the aggregate that it belongs to.</summary>
/// <param name="Key">The key of the aggregate that gets the event, such as an account id. Null if the handler did not name one.</param>
/// <param name="Event">The event object that the command handler emitted.</param>
public readonly record struct Emission(object? Key, object Event)
{
    /// <summary>
    /// The type of the aggregate that gets the event, if the handler named it, as in <c>Decision.On&lt;Account&gt;(key)</c>. Otherwise
    /// null.
    /// </summary>
    public Type? StateType { get; init; }

    /// <summary>Whether it was added with <see cref="Decision.And(object)"/>, which repeats the key of the previous event.</summary>
    internal bool IsChained { get; init; }
}
