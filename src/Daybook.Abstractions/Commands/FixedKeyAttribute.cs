namespace Daybook;

/// <summary>
/// Gives a handler's state parameter a constant key, such as that of a fee account. The command needs no property for it, so its sender
/// cannot choose the aggregate. In a tenant's scope, the key names that tenant's aggregate.
/// </summary>
/// <param name="key">The key as it appears in the stream name: <c>fees</c> for <c>account/fees</c>. Write a GUID in lower case with
/// hyphens, and an enum member by its name.</param>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class FixedKeyAttribute(string key) : Attribute
{
    /// <summary>The aggregate's key, as it appears in the stream name.</summary>
    public string Key { get; } = key;
}
