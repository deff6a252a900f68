namespace Daybook;

/// <summary>
/// Declares that a <c>Handle</c> method that returns events is a handler, and not a helper or another library's handler. On a class or an
/// assembly, it applies to all such methods. A method of a public class that returns a <see cref="Decision"/> does not need it.
/// </summary>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
public sealed class DaybookHandlerAttribute : Attribute;
