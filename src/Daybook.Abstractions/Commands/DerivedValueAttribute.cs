namespace Daybook;

/// <summary>
/// Declares that a computed property depends only on its object's stored members, so that queries and indexes can use its stored value.
/// </summary>
/// <remarks>
/// The property must not depend on the clock, a setting or earlier values. Use it where Daybook cannot prove that from the code, as in a
/// trimmed program. With this attribute, a get-only property may be set by the constructor. Daybook does not check the declaration.
/// </remarks>
[AttributeUsage(AttributeTargets.Property)]
public sealed class DerivedValueAttribute : Attribute;
