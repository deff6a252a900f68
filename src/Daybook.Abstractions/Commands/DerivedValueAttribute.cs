namespace Daybook;

/// <summary>
/// Allows a computed property to be used in queries and indexes. Apply it only if the value depends on nothing but the same object's stored
/// members.
/// </summary>
/// <remarks>
/// The property must not depend on the clock, a setting or earlier values. Use it where Daybook cannot prove that from the code, as in a
/// trimmed program. With this attribute, a get-only property may be set by the constructor. Daybook does not check the declaration.
/// </remarks>
[AttributeUsage(AttributeTargets.Property)]
public sealed class DerivedValueAttribute : Attribute;
