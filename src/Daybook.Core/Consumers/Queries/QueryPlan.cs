using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>A validated query, as a sink receives it. Values are text: the content of a JSON string, or other JSON as written.</summary>
/// <param name="KeyPrefix">Limits pages and counts to the keys that start with it, compared ordinally; null for all keys.</param>
/// <param name="Filters">The conditions, which must all hold.</param>
/// <param name="Order">The sort keys. The document's key is the last one, ascending by code point, and is not listed.</param>
public sealed record QueryPlan(string? KeyPrefix, IReadOnlyList<QueryFilter> Filters, IReadOnlyList<QuerySort> Order)
{
    /// <summary>Further conditions, which must all hold. Empty unless the read model
    /// <see cref="IQueryableReadModel{TDocument}.SupportsChoices"/>.</summary>
    [Experimental("DAYBOOK900")]
    public IReadOnlyList<QueryChoice> Choices { get; init; } = [];
}

/// <summary>A condition with <c>||</c>, or a list of values.</summary>
/// <param name="Alternatives">It holds if all filters of at least one alternative do. With no alternatives, it never holds.</param>
[Experimental("DAYBOOK900")]
public sealed record QueryChoice(IReadOnlyList<IReadOnlyList<QueryFilter>> Alternatives);

/// <summary>A property in the JSON of a document. If it is missing, its value is null.</summary>
/// <param name="Path">The JSON names that lead to it.</param>
/// <param name="Kind">How its values are compared.</param>
public sealed record QueryProperty(IReadOnlyList<string> Path, QueryValueKind Kind)
{
    internal bool IsSame(QueryProperty other) => Kind == other.Kind && Path.SequenceEqual(other.Path);
}

/// <summary>Compares a property with a value. As in C#, null equals only null, and is neither less nor greater than anything.</summary>
/// <param name="Property">The left side.</param>
/// <param name="Operator">One of the six comparison operators.</param>
/// <param name="Value">The right side.</param>
public sealed record QueryFilter(QueryProperty Property, ExpressionType Operator, string? Value);

/// <summary>A sort key. Null sorts as the greatest value.</summary>
/// <param name="Property">The property to sort by.</param>
/// <param name="IsDescending">Whether the greatest value comes first.</param>
public sealed record QuerySort(QueryProperty Property, bool IsDescending);

/// <summary>The position of a document in the order of a query.</summary>
/// <param name="Key">The document's key.</param>
/// <param name="Values">Its stored value for each sort key.</param>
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
