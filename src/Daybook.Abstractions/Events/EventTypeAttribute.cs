namespace Daybook;

/// <summary>Marks a type as an event, and sets the name under which it is stored, so that you can safely rename the type.</summary>
/// <param name="name">Unique in the book, for example <c>bank.deposited.v1</c>; at most 200 characters.</param>
/// <example>
/// <code>
/// [EventType("bank.deposited.v1")]
/// public sealed record Deposited(decimal Amount);
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class EventTypeAttribute(string name) : Attribute
{
    /// <summary>The name under which events of this type are stored, such as <c>bank.deposited.v1</c>.</summary>
    public string Name { get; } = name;

    /// <summary>
    /// Whether the event is meant to change an aggregate's state. Default true. Set it to false if no <c>Create</c> or <c>Apply</c> method
    /// should handle it.
    /// </summary>
    /// <remarks>
    /// If true, the book does not open unless a state handles the event. A command then also fails if it emits the event for an
    /// aggregate that has no method for it: no <c>Create</c> if the aggregate is new, and no <c>Apply</c> if it exists.
    /// </remarks>
    public bool ChangesState { get; init; } = true;
}
