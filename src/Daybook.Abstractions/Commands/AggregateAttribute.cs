namespace Daybook;

/// <summary>Sets an aggregate's category, the first part of its stream names. The default is the type name in kebab case.</summary>
/// <param name="category">For example <c>account</c>; streams are then <c>account/KEY</c>.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class AggregateAttribute(string category) : Attribute
{
    /// <summary>The first part of the stream names.</summary>
    public string Category { get; } = category;

    /// <summary>
    /// The version of the state's logic. Raise it to rebuild the states from their events after a change that Daybook cannot detect: one in
    /// configuration, in code that is called through reflection, or in a trimmed or native program. At least 1. Default 1.
    /// </summary>
    public int Version { get; set; } = 1;
}
