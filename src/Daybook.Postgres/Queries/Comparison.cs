namespace Daybook.Postgres.Queries;

/// <summary>The operators for comparing a document property with a value in a query.</summary>
/// <remarks>
/// Numbers are compared numerically, times chronologically, and everything else as text by Unicode code point. A <see cref="TimeSpan"/> or
/// <see cref="Version"/> can only be compared for equality, because its text sorts in another order.
/// </remarks>
public enum Comparison
{
    /// <summary>Equal; null equals null and a missing property.</summary>
    Equal,

    /// <summary>Not equal; null differs from every value.</summary>
    NotEqual,

    /// <summary>Less than; never true for null.</summary>
    Below,

    /// <summary>Less than or equal; never true for null.</summary>
    AtMost,

    /// <summary>Greater than or equal; never true for null.</summary>
    AtLeast,

    /// <summary>Greater than; never true for null.</summary>
    Above,
}
