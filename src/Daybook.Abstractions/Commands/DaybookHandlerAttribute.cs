namespace Daybook;

/// <summary>
/// Marks a <c>Handle</c> method as a Daybook command handler. Use it on methods that return events directly instead of a <c>Decision</c>.
/// </summary>
/// <remarks>
/// It distinguishes them from helpers and other libraries' handlers. On a class or an assembly, it applies to all such methods. A method of
/// a public class that returns a <see cref="Decision"/> does not need it.
/// </remarks>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
public sealed class DaybookHandlerAttribute : Attribute;
