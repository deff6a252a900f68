namespace Daybook;

/// <summary>
/// Makes a handler's state parameter always refer to the same aggregate, such as a fee account, by giving it a constant key.
/// </summary>
/// <remarks>
/// The command needs no property for it, so its sender cannot choose the aggregate. In a tenant's scope, the key names that tenant's
/// aggregate.
/// </remarks>
/// <param name="key">The key as it appears in the stream name: <c>fees</c> for <c>account/fees</c>. Write a GUID in lower case with
/// hyphens, and an enum member by its name.</param>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class FixedKeyAttribute(string key) : Attribute
{
    /// <summary>The aggregate's key, as it appears in the stream name.</summary>
    public string Key { get; } = key;
}
