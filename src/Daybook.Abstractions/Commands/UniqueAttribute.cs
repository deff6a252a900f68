namespace Daybook;

/// <summary>
/// Marks a property of a state whose value no two aggregates of that type may share: <c>record User([Unique] string Email)</c>. A command
/// that would create a duplicate is rejected, even if two commands run concurrently. A value is released when the property changes or
/// becomes null.
/// </summary>
/// <remarks>Values are compared as keys are: text ordinally. An empty or overlong value fails its command as
/// <see cref="ErrorCode.InvalidArgument"/>. Existing values are backfilled when the property is added or changed. Until then,
/// taking a value fails as <see cref="ErrorCode.Unavailable"/>.</remarks>
/// <param name="reason">The reason of the rejection (<see cref="Outcome.Rejected.Reason"/>).</param>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Parameter)]
public sealed class UniqueAttribute(string reason = "not-unique") : Attribute
{
    /// <summary>The rejection code for a command that would create a duplicate value.</summary>
    public string Reason { get; } = reason;

    /// <summary>
    /// The name under which the unique values are stored; null to use the property's name. When you rename the property, set this to the
    /// old name, so that uniqueness stays enforced.
    /// </summary>
    public string? Name { get; init; }
}
