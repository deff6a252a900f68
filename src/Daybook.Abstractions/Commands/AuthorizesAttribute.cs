namespace Daybook;

/// <summary>
/// Declares whether a behavior decides who may send a command. If it does, its failures always reach the sender. If not, the retry of a
/// recorded command gets the recorded outcome instead. It applies to an <see cref="ICommandBehavior"/> and to MediatR's behaviors.
/// </summary>
/// <remarks>Without this attribute, words such as <c>Auth</c> or <c>Role</c> in the names of the class, its reasons and its exceptions
/// decide.</remarks>
/// <param name="value">False for a behavior that only validates, limits or observes.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class AuthorizesAttribute(bool value = true) : Attribute
{
    /// <summary>Whether the behavior authorizes.</summary>
    public bool Value => value;
}
