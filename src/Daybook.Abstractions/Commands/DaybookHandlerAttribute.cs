namespace Daybook;

/// <summary>
/// Marks a <c>Handle</c> method that returns events as a Daybook command handler, rather than a helper or another library's handler.
/// </summary>
/// <remarks>
/// On a class or an assembly, it applies to all such methods. A method of a public class that returns a <see cref="Decision"/> does not
/// need it.
/// </remarks>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
public sealed class DaybookHandlerAttribute : Attribute;
