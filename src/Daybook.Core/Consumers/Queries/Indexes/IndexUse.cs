using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>
/// Describes how much of a query's filtering and sorting one read model index can do. Storage providers use it to choose an index.
/// </summary>
[Experimental("DAYBOOK900")]
public sealed class IndexUse
{
    private const int MaxSplitFilters = 1_000_000;

    private IndexUse(QueryPlan plan, QueryIndex index)
    {
        (Plan, Index) = (plan, index);
        Equal = index.Columns.TakeWhile(column => EqualityOn(column.Property) is not null).Count();
        QuerySort[] rest = [.. index.Columns.Skip(Equal)], order = [.. plan.Order.Where(sort => EqualityOn(sort.Property) is null)];
        var isOpposite = order.Length > 0 && rest.Length > 0 && order[0].IsDescending != rest[0].IsDescending;
        Ordered = order.Zip(rest).TakeWhile(pair =>
            pair.First.Property.IsSame(pair.Second.Property) && pair.First.IsDescending != pair.Second.IsDescending == isOpposite).Count();
        IsReversed = isOpposite && Ordered > 0;
        IsExact = !IsReversed && Ordered == order.Length && Ordered == rest.Length;
        Bounds = rest.Length == 0 ? [] : [.. plan.Filters.Where(filter => IsBound(filter) && filter.Property.IsSame(rest[0].Property))];
    }

    /// <summary>The query (its filters and sort order) that the index was evaluated for.</summary>
    public QueryPlan Plan { get; }

    /// <summary>The read model index that can speed up the query.</summary>
    public QueryIndex Index { get; }

    /// <summary>The number of leading index columns that the query compares with <c>==</c>.</summary>
    public int Equal { get; }

    /// <summary>Whether the index must be read backward because the query sorts in the opposite direction.</summary>
    public bool IsReversed { get; }

    /// <summary>
    /// Whether reading the index returns documents in the query's order, at least for the first property that needs sorting.
    /// </summary>
    /// <remarks>If so, a page needs only some of the matching entries.</remarks>
    public bool Sorts => IsExact || Ordered > 0;

    /// <summary>Whether the query's conditions limit the part of the index that must be read.</summary>
    public bool Narrows => Narrowing > 0;

    /// <summary>How many of the columns after the equal ones are the plan's first sort keys.</summary>
    internal int Ordered { get; }

    /// <summary>Whether ties come in the plan's order too.</summary>
    internal bool IsExact { get; }

    /// <summary>The conditions that limit the first column after the equal ones.</summary>
    internal QueryFilter[] Bounds { get; }

    private int Narrowing => (2 * Equal) + Math.Min(Bounds.Length, 1);

    /// <summary>Returns the indexes that are useful for a query, best first.</summary>
    public static IReadOnlyList<IndexUse> Ranked(QueryPlan plan, IEnumerable<QueryIndex> indexes) =>
    [
        .. indexes.Select(index => new IndexUse(plan, index)).Where(use => use.Narrows || use.Sorts)
            .OrderByDescending(use => (use.Equal, use.IsExact, use.Ordered, use.Narrowing)),
    ];

    /// <summary>Splits a query with an OR condition into one query per alternative, if that makes better use of the indexes.</summary>
    /// <remarks>
    /// It splits the plan only if indexes narrow each part more than the whole. Otherwise it returns the original plan. A document can
    /// match several parts.
    /// </remarks>
    public static IReadOnlyList<QueryPlan> Split(QueryPlan plan, IReadOnlyList<QueryIndex> indexes)
    {
        ArgumentNullException.ThrowIfNull(plan);
        int NarrowingOf(QueryPlan part) => indexes.Select(index => new IndexUse(part, index).Narrowing).DefaultIfEmpty().Max();
        var whole = NarrowingOf(plan);
        // Each part gets the plan's filters. Values to exclude can be thousands, so their product with the parts is limited.
        var choices = plan.Choices.Where(
            choice => choice.Alternatives.Count > 0 && (long)choice.Alternatives.Count * plan.Filters.Count <= MaxSplitFilters);
        foreach (var choice in choices.OrderBy(choice => choice.Alternatives.Count))
        {
            var rest = plan with { Choices = [.. plan.Choices.Where(other => !ReferenceEquals(other, choice))] };
            QueryPlan[] parts = [.. choice.Alternatives.Select(filters => rest with { Filters = [.. filters, .. plan.Filters] })];
            if (Array.TrueForAll(parts, part => NarrowingOf(part) > whole))
                return parts;
        }
        return [plan];
    }

    internal QueryFilter? EqualityOn(QueryProperty property) =>
        Plan.Filters.FirstOrDefault(filter => filter.Operator == ExpressionType.Equal && filter.Property.IsSame(property));

    private static bool IsBound(QueryFilter filter) =>
        filter.Operator != ExpressionType.Equal && filter.Operator == ExpressionType.NotEqual == (filter.Value is null);
}
