namespace Daybook;

/// <summary>
/// Names the command property that holds the key of a handler's state parameter. By default, it is the property with the parameter's name,
/// ignoring case.
/// </summary>
/// <remarks>Name several properties for an aggregate with a composite tag (<see cref="TagAttribute"/>).</remarks>
/// <param name="properties">The names of properties of the command.</param>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed partial class KeyedByAttribute(params string[] properties) : Attribute
{
    /// <summary>The names of the command properties that hold the aggregate's key.</summary>
    public IReadOnlyList<string> Properties { get; } = properties;
}
