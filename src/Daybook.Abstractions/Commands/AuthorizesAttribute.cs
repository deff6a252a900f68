namespace Daybook;

/// <summary>
/// Declares whether an <see cref="ICommandBehavior"/> or a MediatR behavior performs authorization. Failures of an authorizing behavior
/// always reach the sender. If any other behavior fails on a retry of a recorded command, the sender gets the recorded outcome.
/// </summary>
/// <remarks>
/// Without this attribute, Daybook looks for words such as <c>Auth</c> or <c>Role</c> in the class name, the rejection reason and the
/// exception name.
/// </remarks>
/// <param name="value">False for a behavior that only validates, limits or observes.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class AuthorizesAttribute(bool value = true) : Attribute
{
    /// <summary>Whether the behavior authorizes.</summary>
    public bool Value => value;
}
