namespace Daybook;

/// <summary>
/// Declares that two keys of a type have the same text exactly when they are equal. A command needs it to name aggregates by a type for
/// which Daybook cannot prove that, such as an interface or a wrapper with its own <c>Equals</c>.
/// </summary>
/// <remarks>Put it on the assembly of the command or of the key type. It is not checked, and changes no stream name.</remarks>
/// <param name="type">The type of the keys.</param>
/// <example>
/// <code>
/// [assembly: TrustedKey(typeof(CustomerId))]
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
public sealed class TrustedKeyAttribute(Type type) : Attribute
{
    /// <summary>The type of the keys.</summary>
    public Type Type { get; } = type;
}
