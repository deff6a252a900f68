using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>The filters and sort order of a read model query, which Daybook validates and passes to a storage provider to run.</summary>
/// <remarks>Values are text: the content of a JSON string, or other JSON as written.</remarks>
/// <param name="KeyPrefix">
/// Restricts the query to documents whose keys start with this prefix (ordinal comparison); null for all documents.
/// </param>
/// <param name="Filters">The comparisons, such as <c>Price &gt; 10</c>, that a document must all satisfy to match the query.</param>
/// <param name="Order">The properties to sort by. Ties are implicitly sorted by document key, ascending by code point.</param>
public sealed record QueryPlan(string? KeyPrefix, IReadOnlyList<QueryFilter> Filters, IReadOnlyList<QuerySort> Order)
{
    /// <summary>
    /// The query's groups of OR conditions. For example, <c>(a || b) &amp;&amp; (c || d)</c> has two groups, and a document must satisfy
    /// both.
    /// </summary>
    /// <remarks>It is empty unless <see cref="IQueryableReadModel{TDocument}.SupportsChoices"/> is true.</remarks>
    [Experimental("DAYBOOK900")]
    public IReadOnlyList<QueryChoice> Choices { get; init; } = [];

    /// <summary>Further conditions that a document must all satisfy, such as those on texts and lists.</summary>
    /// <remarks>It is empty unless <see cref="IQueryableReadModel{TDocument}.SupportsTerms"/> is true.</remarks>
    [Experimental("DAYBOOK900")]
    public IReadOnlyList<QueryCondition> Conditions { get; init; } = [];
}

/// <summary>An OR condition in a query, written with <c>||</c> or as a list of allowed values.</summary>
/// <param name="Alternatives">The alternatives of the OR condition. A document matches if it passes all filters of at least one; an empty
/// list matches nothing.</param>
[Experimental("DAYBOOK900")]
public sealed record QueryChoice(IReadOnlyList<IReadOnlyList<QueryFilter>> Alternatives);

/// <summary>
/// Identifies the JSON property of a read model document that a query filters or sorts by. A missing property counts as null.
/// </summary>
/// <param name="Path">The JSON property names from the document's root to this property.</param>
/// <param name="Kind">How the property's values are compared: as text, numbers or times.</param>
public sealed record QueryProperty(IReadOnlyList<string> Path, QueryValueKind Kind)
{
    internal bool IsSame(QueryProperty other) => Kind == other.Kind && Path.SequenceEqual(other.Path);
}

/// <summary>
/// A query condition that compares a document property with a value, such as <c>Price &gt; 10</c>. As in C#, null equals only null, and is
/// neither less nor greater than anything.
/// </summary>
/// <param name="Property">The document property to compare.</param>
/// <param name="Operator">The comparison to apply: <c>==</c>, <c>!=</c>, <c>&lt;</c>, <c>&lt;=</c>, <c>&gt;</c> or <c>&gt;=</c>.</param>
/// <param name="Value">The value to compare the property with.</param>
public sealed record QueryFilter(QueryProperty Property, ExpressionType Operator, string? Value);

/// <summary>A property that a read model query sorts by, and the direction. Null sorts as the greatest value.</summary>
/// <param name="Property">The property to sort by.</param>
/// <param name="IsDescending">Whether the greatest value comes first.</param>
public sealed record QuerySort(QueryProperty Property, bool IsDescending);

/// <summary>
/// A cursor for paging through query results: a document's key and the values that it is sorted by. The next page starts after it.
/// </summary>
/// <param name="Key">The key of the document at this position in the query results. It breaks ties between equal sort values.</param>
/// <param name="Values">The document's value for each property that the query sorts by, as text. Paging resumes after these values.</param>
public sealed record QueryPosition(string Key, IReadOnlyList<string?> Values);

/// <summary>Whether a read model query compares a property's values as text, numbers or times.</summary>
public enum QueryValueKind
{
    /// <summary>Values are compared as text, by Unicode code point.</summary>
    Text,

    /// <summary>Values are compared as exact decimal numbers of any length. NaN is the greatest.</summary>
    Number,

    /// <summary>Values are ISO 8601 times, compared in UTC, so 12:00+02:00 equals 10:00Z. The precision is 100 nanoseconds.</summary>
    Instant,

    /// <summary>
    /// Values are ISO 8601 times, compared without their UTC offsets, so 12:00+02:00 equals 12:00Z. The precision is 100 nanoseconds.
    /// </summary>
    ClockTime,
}
