namespace Daybook;

/// <summary>Sets an aggregate's category, the first part of its stream names. The default is the type name in kebab case.</summary>
/// <param name="category">For example <c>account</c>; streams are then <c>account/KEY</c>.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class AggregateAttribute(string category) : Attribute
{
    /// <summary>The first part of the stream names.</summary>
    public string Category { get; } = category;

    /// <summary>
    /// The version of the code that builds the state; at least 1. Default 1. Raise it to rebuild all states from their events.
    /// </summary>
    /// <remarks>
    /// Raise it after a change that Daybook cannot detect: in configuration, in code that is called through reflection, or in a trimmed or
    /// native program.
    /// </remarks>
    public int Version { get; set; } = 1;
}
