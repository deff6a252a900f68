namespace Daybook;

/// <summary>Marks a command that only the application sends, such as that of a timer. The HTTP gateway never serves it.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct)]
public sealed class InternalCommandAttribute : Attribute;
