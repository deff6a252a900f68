using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>Comparisons of one property with many values.</summary>
/// <param name="Property">The property.</param>
/// <param name="Values">The values.</param>
/// <param name="Others">For alternatives, the filters that each of them has too.</param>
internal sealed record ValueList(QueryProperty Property, string[] Values, QueryFilter[] Others);

/// <summary>
/// Finds the lists in a plan, which has one comparison for each value. A document then costs one look-up for each list.
/// Daybook.Postgres compiles this file too.
/// </summary>
internal static class ValueLists
{
    /// <summary>Separates the values that filters exclude from the other filters.</summary>
    public static (ValueList[] Excluded, QueryFilter[] Others) In(IEnumerable<QueryFilter> filters)
    {
        var excludes = filters.ToLookup(filter => filter is { Operator: ExpressionType.NotEqual, Value: not null });
        return ([.. excludes[true].GroupBy(NameOf).Select(list => ListOf([.. list], []))], [.. excludes[false]]);
    }

    /// <summary>Joins the alternatives that differ only in the value that one property must have.</summary>
    public static (ValueList[] Wanted, IReadOnlyList<QueryFilter>[] Others) In(QueryChoice choice)
    {
        var uses = choice.Alternatives.SelectMany(filters => filters).CountBy(filter => filter).ToDictionary();
        var numbers = uses.Keys.Index().ToDictionary(each => each.Item, each => each.Index);
        var hasValue = (
            from filters in choice.Alternatives
            let value = filters.Where(filter => filter is { Operator: ExpressionType.Equal, Value: not null }).MinBy(filter => uses[filter])
            select (Value: value, Others: filters.Where(filter => filter != value).ToArray())).ToLookup(each => each.Value is not null);
        var lists = hasValue[true].GroupBy(each => (NameOf(each.Value!), string.Join(' ', each.Others.Select(filter => numbers[filter]))));
        return (
            [.. lists.Select(list => ListOf([.. list.Select(each => each.Value!)], list.First().Others))],
            [.. hasValue[false].Select(each => each.Others)]);
    }

    private static ValueList ListOf(QueryFilter[] values, QueryFilter[] others) =>
        new(values[0].Property, Array.ConvertAll(values, filter => filter.Value!), others);

    private static (QueryValueKind, string) NameOf(QueryFilter filter) => (filter.Property.Kind, string.Join('\0', filter.Property.Path));
}
