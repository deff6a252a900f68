namespace Daybook;

/// <summary>
/// Declares that a change to a state's <c>Create</c> or <c>Apply</c> methods does not change their results, so existing snapshots stay
/// valid. On a projection, it declares the same for the projection's code, so that its read model is kept.
/// </summary>
/// <remarks>
/// The new code must give the same states for all stored events. When Daybook detects a change to this code (the fold), it logs the old and
/// the new fold id. Later changes are still detected.
/// </remarks>
/// <param name="from">The id of the fold that wrote the snapshots.</param>
/// <param name="to">The id of the changed fold.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, AllowMultiple = true, Inherited = false)]
public sealed class HarmlessChangeAttribute(string from, string to) : Attribute
{
    /// <summary>
    /// The hash of the state's <c>Create</c> and <c>Apply</c> code before the change: eight hexadecimal digits. Daybook logs it when it
    /// detects the change.
    /// </summary>
    public string From { get; } = from;

    /// <summary>
    /// The hash of the state's <c>Create</c> and <c>Apply</c> code after the change: eight hexadecimal digits. Daybook logs it when it
    /// detects the change.
    /// </summary>
    public string To { get; } = to;
}
