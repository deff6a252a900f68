using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>A validated query over documents, as a storage provider receives it.</summary>
/// <remarks>Values are text: the content of a JSON string, or other JSON as written.</remarks>
/// <param name="KeyPrefix">Limits pages and counts to the documents whose keys start with this prefix (ordinal comparison); null for all
/// documents.</param>
/// <param name="Filters">The conditions, which must all hold.</param>
/// <param name="Order">The properties to sort by. Ties are implicitly sorted by document key, ascending by code point.</param>
public sealed record QueryPlan(string? KeyPrefix, IReadOnlyList<QueryFilter> Filters, IReadOnlyList<QuerySort> Order)
{
    /// <summary>The query's OR conditions, each of which must be true.</summary>
    /// <remarks>It is empty unless <see cref="IQueryableReadModel{TDocument}.SupportsChoices"/> is true.</remarks>
    [Experimental("DAYBOOK900")]
    public IReadOnlyList<QueryChoice> Choices { get; init; } = [];
}

/// <summary>An OR condition in a query, written with <c>||</c> or as a list of allowed values.</summary>
/// <param name="Alternatives">The alternatives of the OR condition. A document matches if it passes all filters of at least one; an empty
/// list matches nothing.</param>
[Experimental("DAYBOOK900")]
public sealed record QueryChoice(IReadOnlyList<IReadOnlyList<QueryFilter>> Alternatives);

/// <summary>A property in the JSON of a document. If it is missing, its value is null.</summary>
/// <param name="Path">The JSON property names from the document's root to this property.</param>
/// <param name="Kind">How the property's values are compared: as text, numbers or times.</param>
public sealed record QueryProperty(IReadOnlyList<string> Path, QueryValueKind Kind)
{
    internal bool IsSame(QueryProperty other) => Kind == other.Kind && Path.SequenceEqual(other.Path);
}

/// <summary>Compares a property with a value. As in C#, null equals only null, and is neither less nor greater than anything.</summary>
/// <param name="Property">The document property to compare.</param>
/// <param name="Operator">The comparison to apply: <c>==</c>, <c>!=</c>, <c>&lt;</c>, <c>&lt;=</c>, <c>&gt;</c> or <c>&gt;=</c>.</param>
/// <param name="Value">The value to compare the property with.</param>
public sealed record QueryFilter(QueryProperty Property, ExpressionType Operator, string? Value);

/// <summary>A sort key. Null sorts as the greatest value.</summary>
/// <param name="Property">The property to sort by.</param>
/// <param name="IsDescending">Whether the greatest value comes first.</param>
public sealed record QuerySort(QueryProperty Property, bool IsDescending);

/// <summary>The position of a document in the order of a query.</summary>
/// <param name="Key">The document's key.</param>
/// <param name="Values">The document's stored value for each sort key.</param>
public sealed record QueryPosition(string Key, IReadOnlyList<string?> Values);

/// <summary>How the values of a property are compared.</summary>
public enum QueryValueKind
{
    /// <summary>Values are compared as text, by Unicode code point.</summary>
    Text,

    /// <summary>Values are compared as exact decimal numbers of any length. NaN is the greatest.</summary>
    Number,

    /// <summary>Values are compared as ISO 8601 times with their offsets applied, exact to 100 nanoseconds.</summary>
    Instant,

    /// <summary>Values are compared as ISO 8601 times with their offsets ignored, exact to 100 nanoseconds.</summary>
    ClockTime,
}
