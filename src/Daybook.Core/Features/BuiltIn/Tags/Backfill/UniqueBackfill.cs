namespace Daybook;

/// <summary>
/// The result of applying <see cref="UniqueAttribute"/> to aggregates that already exist: how many values were reserved, and which could
/// not be, such as duplicates.
/// </summary>
/// <param name="Claimed">
/// The number of existing values of <c>[Unique]</c> properties that this run reserved, so that no other aggregate can use them.
/// </param>
/// <param name="Conflicts">
/// The problems found in existing values of <c>[Unique]</c> properties, such as duplicates, ordered by aggregate.
/// </param>
public sealed record UniqueBackfill(int Claimed, IReadOnlyList<UniqueConflict> Conflicts);

/// <summary>
/// An aggregate whose <see cref="UniqueAttribute"/> value is a duplicate, invalid or unreadable. To fix it, send a command that changes the
/// value.
/// </summary>
/// <param name="Kind">Whether the value of the <c>[Unique]</c> property is a duplicate, is invalid, or could not be read.</param>
/// <param name="Aggregate">The id of the aggregate whose <c>[Unique]</c> property has a duplicate, invalid or unreadable value.</param>
/// <param name="Property">The name of the <c>[Unique]</c> property whose value is a duplicate, invalid or unreadable.</param>
/// <param name="Message">A description of the problem. It does not include the property's value, which may be personal data.</param>
public sealed record UniqueConflict(UniqueConflictKind Kind, StreamId Aggregate, string Property, string Message)
{
    /// <summary>The aggregate that has the same value; null unless this is a <see cref="UniqueConflictKind.Duplicate"/>.</summary>
    public StreamId? Other { get; init; }
}

/// <summary>Why <see cref="UniqueAttribute"/> could not be enforced on an existing value.</summary>
public enum UniqueConflictKind
{
    /// <summary>Another aggregate has the same value in a property marked <c>[Unique]</c>.</summary>
    Duplicate = 1,

    /// <summary>
    /// The value of a <c>[Unique]</c> property is empty, is too long or contains a control character, or its getter throws.
    /// </summary>
    Invalid = 2,

    /// <summary>The aggregate's state could not be loaded, so its <c>[Unique]</c> properties could not be checked.</summary>
    /// <remarks>It is reported once per aggregate, for the first such property.</remarks>
    Unreadable = 3,
}
