namespace Daybook;

/// <summary>Marks a state whose <c>Apply</c> methods give the same result as its <c>Create</c> methods for the same event, whatever the
/// state was before. Loading it skips all events before the last such one.</summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
internal sealed class OverwrittenAttribute : Attribute;
