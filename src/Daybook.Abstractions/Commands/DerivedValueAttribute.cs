namespace Daybook;

/// <summary>
/// Allows read model queries and indexes to use a computed property, such as <c>Total =&gt; Price * Quantity</c>. The value must depend
/// only on stored members of the same object.
/// </summary>
/// <remarks>
/// The property must not depend on the clock, a setting or earlier values. Use it where Daybook cannot prove that from the code, as in a
/// trimmed program. With this attribute, a get-only property may be set by the constructor. Daybook does not check the declaration.
/// </remarks>
[AttributeUsage(AttributeTargets.Property)]
public sealed class DerivedValueAttribute : Attribute;
