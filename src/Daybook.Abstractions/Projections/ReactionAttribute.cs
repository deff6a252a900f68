namespace Daybook.Reactions;

/// <summary>Names a reaction and defines where it starts while it has no progress.</summary>
/// <param name="name">
/// Letters, digits and underscores, starting with a letter; at most 40 characters. Its progress and its idempotency ids depend on the name,
/// so changing it creates a new reaction. In lists of projections it appears as <c>reaction:NAME</c>.
/// </param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class ReactionAttribute(string name) : Attribute
{
    /// <summary>The reaction's name.</summary>
    public string Name { get; } = name;

    /// <summary>Where it starts on a partition that it has no progress on. Default: <see cref="ReactionStart.Now"/>.</summary>
    public ReactionStart Start { get; init; } = ReactionStart.Now;
}

/// <summary>Where a new reaction starts.</summary>
public enum ReactionStart
{
    /// <summary>
    /// Starts after the events that existed when the current owner took over the partition. The reaction sees all events of a new book, and
    /// skips an existing book's history.
    /// </summary>
    Now,

    /// <summary>At the first event of the book. It parks when that was truncated (<see cref="ErrorCode.Truncated"/>).</summary>
    Beginning,
}
