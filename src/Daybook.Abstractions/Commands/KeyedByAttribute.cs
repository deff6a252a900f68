namespace Daybook;

/// <summary>
/// Put this on a handler's aggregate parameter to name the command property that holds the aggregate's key. Without it, names are matched,
/// ignoring case: the parameter <c>Account from</c> uses the command's <c>From</c>.
/// </summary>
/// <remarks>Name several properties for an aggregate with a composite tag (<see cref="TagAttribute"/>).</remarks>
/// <param name="properties">The names of properties of the command.</param>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class KeyedByAttribute(params string[] properties) : Attribute
{
    /// <summary>The names of the command properties that hold the aggregate's key.</summary>
    public IReadOnlyList<string> Properties { get; } = properties;
}
