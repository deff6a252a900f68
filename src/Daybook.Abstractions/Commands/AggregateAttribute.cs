namespace Daybook;

/// <summary>
/// Sets the name that an aggregate type's events are stored under, such as <c>account</c> in <c>account/42</c>. Without it, the type name
/// is used: <c>BankAccount</c> becomes <c>bank-account</c>.
/// </summary>
/// <param name="category">For example <c>account</c>; streams are then <c>account/KEY</c>.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class AggregateAttribute(string category) : Attribute
{
    /// <summary>
    /// The name that the aggregate type's events are stored under, such as <c>account</c> in the stream name <c>account/42</c>.
    /// </summary>
    public string Category { get; } = category;

    /// <summary>
    /// The version of the aggregate's <c>Create</c> and <c>Apply</c> logic; at least 1. Default 1. Increase it to recompute all aggregates
    /// of this type from their events.
    /// </summary>
    /// <remarks>
    /// Raise it after a change that Daybook cannot detect: in configuration, in code that is called through reflection, or in a trimmed or
    /// native program.
    /// </remarks>
    public int Version { get; set; } = 1;
}
