namespace Daybook;

/// <summary>
/// Lets queries and indexes use a computed property's stored value, by declaring that it is computed only from the same object's stored
/// members.
/// </summary>
/// <remarks>
/// The property must not depend on the clock, a setting or earlier values. Use it where Daybook cannot prove that from the code, as in a
/// trimmed program. With this attribute, a get-only property may be set by the constructor. Daybook does not check the declaration.
/// </remarks>
[AttributeUsage(AttributeTargets.Property)]
public sealed class DerivedValueAttribute : Attribute;
