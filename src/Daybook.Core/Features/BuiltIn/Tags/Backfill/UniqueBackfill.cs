namespace Daybook;

/// <summary>The result of enforcing <see cref="UniqueAttribute"/> on the values of existing aggregates.</summary>
/// <param name="Claimed">The number of existing values for which uniqueness is newly enforced.</param>
/// <param name="Conflicts">The values for which uniqueness could not be enforced, ordered by aggregate.</param>
public sealed record UniqueBackfill(int Claimed, IReadOnlyList<UniqueConflict> Conflicts);

/// <summary>
/// An aggregate whose <see cref="UniqueAttribute"/> value is a duplicate, invalid or unreadable. To fix it, send a command that changes the
/// value.
/// </summary>
/// <param name="Kind">What is wrong.</param>
/// <param name="Aggregate">The aggregate.</param>
/// <param name="Property">The name of the property.</param>
/// <param name="Message">A description of the problem. It does not include the property's value, which may be personal data.</param>
public sealed record UniqueConflict(UniqueConflictKind Kind, StreamId Aggregate, string Property, string Message)
{
    /// <summary>The aggregate that has the same value; null unless this is a <see cref="UniqueConflictKind.Duplicate"/>.</summary>
    public StreamId? Other { get; init; }
}

/// <summary>Why <see cref="UniqueAttribute"/> could not be enforced on an existing value.</summary>
public enum UniqueConflictKind
{
    /// <summary>Another aggregate has the same value.</summary>
    Duplicate = 1,

    /// <summary>The value is empty, too long or has a control character, or the property throws.</summary>
    Invalid = 2,

    /// <summary>The state of the aggregate cannot be read. It is reported once, for its first unique property.</summary>
    Unreadable = 3,
}
