namespace Daybook.Core.Model;

/// <summary>The point at which a feature declares that a state is folded from something outside the journal too, so it can change without
/// an event. Only its owner's cache keeps such a state, and the feature invalidates that with <c>PartitionRouter.Invalidate</c>.</summary>
/// <param name="WhyNoSnapshot">The error for a request to store the state. It follows the name of the state type.</param>
internal record FoldDependency(string WhyNoSnapshot)
{
    /// <summary>Whether the feature must see each event being folded, so a transaction cannot use a state from another process.</summary>
    public bool NeedsLocalFold { get; init; }
}
