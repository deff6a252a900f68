namespace Daybook;

/// <summary>The stable name under which an event type is stored. Renaming the class never changes it.</summary>
/// <param name="name">Unique in the book, for example <c>bank.deposited.v1</c>; at most 200 characters.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class EventTypeAttribute(string name) : Attribute
{
    /// <summary>The stored name.</summary>
    public string Name { get; } = name;

    /// <summary>False for events that are only recorded. Default true: a book logs a warning if no state takes the event, and a command
    /// fails if it emits it for an existing aggregate that has only a <c>Create</c> for it, or a new one with only an <c>Apply</c>.
    /// </summary>
    public bool ChangesState { get; init; } = true;
}
