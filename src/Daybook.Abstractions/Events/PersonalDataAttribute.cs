namespace Daybook;

/// <summary>
/// Encrypts an event property with a key that belongs to the person it describes, the <em>data subject</em>. Forgetting the subject erases
/// the key. The value is then unreadable, even in backups, and readers get its <see cref="Replacement"/>.
/// </summary>
/// <remarks>The subject is the event's aggregate, unless a property is marked with <see cref="DataSubjectAttribute"/>.</remarks>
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
    /// The value that readers get after the subject is forgotten, such as <c>"(erased)"</c>. Use a constant of the property's type, or a
    /// string that deserializes to it. The default is null, which requires a nullable property.
    /// </summary>
    public object? Replacement { get; init; }

    /// <summary>The name of the property that identifies the data subject. Needed only if the event has several subjects.</summary>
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
    /// The first part of the data subject's name, such as <c>customer</c> in <c>customer/17</c>. Null uses the property's name in kebab
    /// case.
    /// </summary>
    public string? Category { get; } = category;
}
