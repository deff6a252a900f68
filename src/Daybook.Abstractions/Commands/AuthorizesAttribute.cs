namespace Daybook;

/// <summary>
/// Declares whether a command middleware (an <see cref="ICommandBehavior"/> or a MediatR behavior) checks the sender's permissions.
/// </summary>
/// <remarks>
/// This matters when a command that already has a recorded outcome is retried. If an authorizing behavior fails, the sender always gets the
/// failure. If any other behavior fails, the sender gets the recorded outcome. An <see cref="ICommandBehavior"/> must have this attribute.
/// A MediatR behavior without it is judged by words such as <c>Auth</c> or <c>Role</c> in the names of its class and its failure.
/// </remarks>
/// <param name="value">False for a behavior that only validates, limits or observes.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class AuthorizesAttribute(bool value = true) : Attribute
{
    /// <summary>Whether the marked command middleware checks the sender's permissions. Default true.</summary>
    public bool Value => value;
}
