namespace Daybook;

/// <summary>
/// Encrypts an event property with a separate key for each person, so that you can erase a person's data by deleting that key. The value is
/// then unreadable, even in backups, and readers get <see cref="Replacement"/> instead.
/// </summary>
/// <remarks>The person is the event's aggregate, unless a property is marked with <see cref="DataSubjectAttribute"/>.</remarks>
/// <example>
/// <code>
/// [EventType("registered.v1")]
/// public sealed record Registered([PersonalData] string? Name, [PersonalData(Replacement = "(erased)")] string Email);
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Parameter)]
public sealed class PersonalDataAttribute : Attribute
{
    /// <summary>
    /// The value that the property has after the person's data is erased, such as <c>"(erased)"</c>. The default is null, which requires a
    /// nullable property.
    /// </summary>
    /// <remarks>Use a constant of the property's type, or a string that deserializes to it.</remarks>
    public object? Replacement { get; init; }

    /// <summary>
    /// The name of the event property that identifies the person this data belongs to. Needed only if the event has data about several
    /// people.
    /// </summary>
    public string? Subject { get; init; }
}

/// <summary>
/// Marks the event property that identifies whose <see cref="PersonalDataAttribute">personal data</see> the event contains. It is not
/// encrypted, so use an id that reveals nothing about the person.
/// </summary>
/// <param name="category">The first part of the subject's name, as in <c>customer/17</c>;
/// null for the name of the property in kebab case.</param>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Parameter)]
public sealed class DataSubjectAttribute(string? category = null) : Attribute
{
    /// <summary>
    /// The prefix of the id under which a person's data is encrypted and erased, such as <c>customer</c> in <c>customer/17</c>. The
    /// default, null, uses the marked property's name in kebab case.
    /// </summary>
    public string? Category { get; } = category;
}
