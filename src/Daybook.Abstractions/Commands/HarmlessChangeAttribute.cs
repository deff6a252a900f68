namespace Daybook;

/// <summary>
/// Declares that a change to the code of a state gives the same states for all stored events, so that its snapshots stay in use. Daybook
/// logs both ids when it finds the change. The attribute covers this one change, so a later one is found again.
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
