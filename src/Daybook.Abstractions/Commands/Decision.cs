using System.Runtime.InteropServices;

namespace Daybook;

/// <summary>What a handler returns: events to record, or a rejection. A plain value; nothing happens until the engine acts on it.</summary>
public partial class Decision
{
    private readonly Decision? _before;
    private readonly Emission _last;

    private protected Decision()
    {
    }

    private protected Decision(Decision other) => (_before, _last, Count) = (other._before, other._last, other.Count);

    private Decision(Decision before, Emission last) => (_before, _last, Count) = (before, last, before.Count + 1);

    /// <summary>Accepted, but nothing happened: no event is recorded.</summary>
    public static Decision Nothing { get; } = new();

    /// <summary>How many events were emitted.</summary>
    public int Count { get; }

    /// <summary>True when the command was refused: this is a <see cref="Rejection"/>.</summary>
    public bool IsRejected => this is Rejection;

    /// <summary>Why it was refused, as a short stable code such as <c>insufficient-funds</c>; null when it was not.</summary>
    public virtual string? Reason => null;

    /// <summary>A sentence for people about the refusal; null when none was given.</summary>
    public virtual string? Detail => null;

    /// <summary>What the sender gets, on its way from a <see cref="Decision{TResult}"/> to the journal; null for nothing.</summary>
    internal virtual object? Result => null;

    /// <summary>The events in the order in which they were emitted; index from 0. Reading one takes time in proportion to the number of
    /// events after it.</summary>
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

    /// <summary>Records an event on the only aggregate of the handler.</summary>
    /// <param name="event">A value of a registered event type.</param>
    public static Decision Emit(object @event) => Nothing.And(@event);

    /// <summary>Names the aggregate that the next event belongs to:
    /// <c>Decision.On(c.From).Emit(sent).On(c.To).Emit(received)</c>.</summary>
    /// <param name="key">The key as it stands in the command. It is not null: an optional aggregate whose key is null gets no
    /// events.</param>
    /// <remarks>If several aggregates of the command have this key, the key's type and the event select one. If they do not, the command
    /// fails; use <see cref="On{TState}"/>.</remarks>
    public static DecisionTarget On(object key) => Nothing.On(key);

    /// <summary>Names the aggregate that the next event belongs to by its state and its key. Use it when aggregates of different types can
    /// have the same key: <c>Decision.On&lt;Customer&gt;(c.Customer).Emit(paid)</c>.</summary>
    /// <typeparam name="TState">The state type of one of the handler's parameters.</typeparam>
    /// <param name="key">The key as it appears in the command.</param>
    public static DecisionTarget On<TState>(object key)
        where TState : class => Nothing.On<TState>(key);

    /// <summary>Records events on the only aggregate of the handler, in their order; none is <see cref="Nothing"/>.</summary>
    public static Decision EmitAll(IEnumerable<object> events)
    {
        ArgumentNullException.ThrowIfNull(events);
        return events.Aggregate(Nothing, static (decision, @event) => decision.And(@event));
    }

    /// <summary>Refuses the command. The refusal is recorded, so a retry with the same command id gets the same answer.</summary>
    /// <param name="reason">A short stable code, for example <c>insufficient-funds</c>.</param>
    /// <param name="detail">A sentence for people; optional.</param>
    public static Rejection Reject(string reason, string? detail = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(reason);
        return new Rejection(reason, detail);
    }

    /// <summary>Records one more event on the aggregate of the last one, or on the only aggregate of the handler. A chain of calls costs
    /// time in proportion to its length.</summary>
    public Decision And(object @event)
    {
        ArgumentNullException.ThrowIfNull(@event);
        return Plus(_last with { Event = @event, IsChained = true });
    }

    /// <summary>Has the book send a command once, at a time or soon after; a time in the past means now. Such a timer has a name, of 1 to
    /// 200 characters, in its aggregate, which is that of the last event (<see cref="And(object)"/>): a later decision that schedules
    /// under the same name replaces it, and <see cref="Cancel"/> ends it. The book needs <c>AddTimers()</c>.</summary>
    public Decision Schedule(object command, DateTimeOffset at, string name) => And(new ScheduledCommand(command, at, name));

    /// <summary>Ends a timer of the aggregate of the last event (<see cref="And(object)"/>). One that does not exist, or has sent its
    /// command, is no error.</summary>
    public Decision Cancel(string name) => And(new CancelledCommand(name));

    /// <summary>
    /// Gives the sender a result. It is recorded with the command, so that a retry gets the same one: a value that the book's serializer
    /// writes and reads, such as a record. The handler returns a <see cref="Decision{TResult}"/>.
    /// </summary>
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

/// <summary>One event of a decision and the aggregate it belongs to.</summary>
/// <param name="Key">The key as it stands in the command; null for the only aggregate of the handler.</param>
/// <param name="Event">The event.</param>
public readonly record struct Emission(object? Key, object Event)
{
    /// <summary>The state that was named with <see cref="Decision.On{TState}"/>; otherwise null.</summary>
    public Type? StateType { get; init; }

    /// <summary>Whether it was added with <see cref="Decision.And(object)"/>, which repeats the key of the previous event.</summary>
    internal bool IsChained { get; init; }
}
