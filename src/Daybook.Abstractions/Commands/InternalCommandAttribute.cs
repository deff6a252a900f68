namespace Daybook;

/// <summary>Marks a command that only the application sends, such as a timer's command. The HTTP gateway never exposes it.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct)]
public sealed class InternalCommandAttribute : Attribute;
