namespace Daybook;

/// <summary>
/// Declares that a change to a state's <c>Create</c> or <c>Apply</c> code (its fold) gives the same states for all stored events, so
/// existing snapshots stay valid. Daybook logs both fold ids when it detects the change. Later changes are still detected.
/// </summary>
/// <param name="from">The id of the fold that wrote the snapshots.</param>
/// <param name="to">The id of the changed fold.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, AllowMultiple = true, Inherited = false)]
public sealed class HarmlessChangeAttribute(string from, string to) : Attribute
{
    /// <summary>The id of the fold that wrote the snapshots: eight hexadecimal digits.</summary>
    public string From { get; } = from;

    /// <summary>The id of the changed fold: eight hexadecimal digits.</summary>
    public string To { get; } = to;
}
