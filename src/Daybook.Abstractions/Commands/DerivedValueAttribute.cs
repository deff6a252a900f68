namespace Daybook;

/// <summary>
/// Declares that a computed property depends only on the stored members of its object, and not on the clock, a setting or earlier values.
/// Use it where Daybook cannot prove that from the code, as in a trimmed program. Queries and indexes then use the stored value, and a
/// get-only property may be set by the constructor. Daybook does not check the declaration.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class DerivedValueAttribute : Attribute;
