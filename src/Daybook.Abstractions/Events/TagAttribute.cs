namespace Daybook;

/// <summary>
/// Marks an event property that holds an aggregate's key, so that the event is applied to that aggregate. For example, one
/// <c>Subscribed</c> event can update both a course and a student.
/// </summary>
/// <remarks>
/// For example, <c>record Subscribed([Tag] string Course, [Tag] string Student)</c> belongs to both a course and a student. A decision that
/// emits it need not name either, and updates both atomically. The marked property holds the key. A null key of a nullable property adds no
/// tag, and a list of keys adds one for each. Several properties together make one key if the attribute is on the event:
/// <c>[Tag("subscription", "Course", "Student")]</c>.
/// </remarks>
/// <param name="category">The category of the aggregate's streams (<see cref="AggregateAttribute"/>), such as <c>course</c>; null for the
/// name of the property in kebab case.</param>
/// <param name="properties">On an event: the properties whose values make the key. On a property: none.</param>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Parameter | AttributeTargets.Class | AttributeTargets.Struct,
    AllowMultiple = true)]
public sealed class TagAttribute(string? category = null, params string[] properties) : Attribute
{
    /// <summary>
    /// The kind of aggregate that the key identifies, such as <c>course</c> for the stream <c>course/42</c>. Default null: the marked
    /// property's name in kebab case.
    /// </summary>
    public string? Category { get; } = category;

    /// <summary>
    /// The names of the event properties that together form the aggregate's key. Empty if the attribute is on a single property.
    /// </summary>
    public IReadOnlyList<string> Properties { get; } = properties;
}
