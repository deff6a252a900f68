namespace Daybook.Reactions;

/// <summary>
/// Names a reaction: a class that runs side effects, such as sending email, for committed events. It also sets whether the reaction handles
/// past events on its first run.
/// </summary>
/// <param name="name">
/// Letters, digits and underscores, starting with a letter; at most 40 characters. Its progress and its idempotency ids depend on the name,
/// so changing it creates a new reaction. In lists of projections it appears as <c>reaction:NAME</c>.
/// </param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class ReactionAttribute(string name) : Attribute
{
    /// <summary>The reaction's name.</summary>
    public string Name { get; } = name;

    /// <summary>
    /// Whether the reaction also handles past events on its first run. Default: <see cref="ReactionStart.Now"/>, only new events.
    /// </summary>
    /// <remarks>It applies to each partition for which the reaction has no stored progress.</remarks>
    public ReactionStart Start { get; init; } = ReactionStart.Now;

    /// <summary>
    /// Whether the reaction handles events one at a time, in a single order across all partitions. Default false: partitions run in
    /// parallel.
    /// </summary>
    /// <remarks>
    /// If true, a command's events come together and as they were emitted. An event that is retried or parked holds back all later ones.
    /// </remarks>
    public bool InOrder { get; init; }
}

/// <summary>Specifies whether a newly added reaction handles past events too, or only new ones.</summary>
public enum ReactionStart
{
    /// <summary>The reaction handles only new events, and skips an existing book's history.</summary>
    /// <remarks>
    /// It starts after the events that existed when the current owner took over the partition. In a new book, it sees all events.
    /// </remarks>
    Now,

    /// <summary>
    /// The reaction handles all events, starting with the oldest. If the start of the event log has been deleted, it stops with the error
    /// <see cref="ErrorCode.Truncated"/>.
    /// </summary>
    Beginning,
}
