namespace Daybook.Postgres.Queries;

/// <summary>The operators for comparing a document property with a value in a query.</summary>
/// <remarks>
/// Values compare as in C#, and texts by Unicode code point. What <c>Query()</c> cannot sort by, such as a <see cref="TimeSpan"/>, can only
/// be compared for equality.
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
