namespace Daybook;

/// <summary>
/// Names the property of the command that holds the key of this aggregate. Without it, the property with the name of the parameter does
/// (ignoring case). Several properties make the key of an aggregate that events are tagged with by several (<see cref="TagAttribute"/>).
/// </summary>
/// <param name="properties">The names of properties of the command.</param>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed partial class KeyedByAttribute(params string[] properties) : Attribute
{
    /// <summary>The names of the properties.</summary>
    public IReadOnlyList<string> Properties { get; } = properties;
}
