namespace Daybook.Postgres.Queries;

/// <summary>The operators for comparing a document property with a value in a query.</summary>
/// <remarks>
/// Numbers are compared numerically, times chronologically, and everything else as text by Unicode code point. A <see cref="TimeSpan"/> or
/// <see cref="Version"/> can only be compared for equality, because its text sorts in another order.
/// </remarks>
public enum Comparison
{
    /// <summary>Matches documents whose property equals the value. Comparing with null matches a null or missing property.</summary>
    Equal,

    /// <summary>
    /// Matches documents whose property differs from the value. Unlike in SQL, a null property differs from any non-null value.
    /// </summary>
    NotEqual,

    /// <summary>Matches documents whose property is less than the value. Null never matches.</summary>
    Below,

    /// <summary>Matches documents whose property is less than or equal to the value. Null never matches.</summary>
    AtMost,

    /// <summary>Matches documents whose property is greater than or equal to the value. Null never matches.</summary>
    AtLeast,

    /// <summary>Matches documents whose property is greater than the value. Null never matches.</summary>
    Above,
}
