using System.Globalization;
using Daybook.Projections.Queries;
using Npgsql;
using static System.FormattableString;

namespace Daybook.Postgres.Documents;

/// <summary>Writes a query's plan into a command, in a form that lets the server read a page from the indexes.</summary>
internal sealed class PlanStatement(NpgsqlCommand command, string view, QueryPlan plan)
{
    /// <summary>Up to this many alternatives are each read in order from an index. Beyond it, planning costs more than it saves.</summary>
    private const int MaxParts = 16;

    private const int MaxScale = 28;

    private readonly PlanConditions _conditions = new(command);

    /// <summary>The declared indexes that exist.</summary>
    internal IReadOnlyList<QueryIndex> Indexes { get; init; } = [];

    internal void Count() => Aggregate("count(*)");

    /// <summary>Selects the row that <see cref="SumOf"/> reads.</summary>
    internal void Sum(QueryProperty property) =>
        Aggregate($"coalesce(sum({PropertySql.Value(property)}), 0)::text, coalesce(sum(abs({PropertySql.Value(property)})), 0)::text");

    /// <summary>If the sum of the magnitudes fits a decimal with all its digits, so does every partial sum. Otherwise null.</summary>
    internal static decimal? SumOf(NpgsqlDataReader row) =>
        row.GetString(1).Split('.') is var parts && (parts.Length == 1 || parts[1].Length <= MaxScale)
        && decimal.TryParse(string.Concat(parts), NumberStyles.None, CultureInfo.InvariantCulture, out _)
            ? decimal.Parse(row.GetString(0), NumberStyles.Number, CultureInfo.InvariantCulture)
            : null;

    /// <summary>Selects the key, the document and the text of each sort value.</summary>
    internal void Find(QueryPosition? after, int limit, long offset = 0)
    {
        var split = IndexUse.Split(plan, Indexes);
        var uses = split.Select(Best).ToList();
        var isSplit = split.Count is > 1 and <= MaxParts && uses.TrueForAll(use => use is { Sorts: true });
        // A range on a property does not help a tenant's page in key order, which the primary key serves.
        var usesTenantIndex = uses.TrueForAll(use => use is not null && (use.Equal > 0 || plan.Order.Count > 0));
        var pages = isSplit
            ? uses.SelectMany(use => Pages(use!.Plan, use, usesTenantIndex, after, offset + limit))
            : Pages(plan, Best(plan), usesTenantIndex, after, offset + limit);
        var values = string.Concat(plan.Order.Select(sort => $", document #>> {DocumentProperty.PathOf(sort.Property.Path)}"));
        var all = string.Join(isSplit ? " union " : " union all ", pages);
        command.CommandText = Invariant($"select key, document{values} from ({all}) as page {By(plan.Order)} limit {limit}")
            + (offset > 0 ? Invariant($" offset {offset}") : "");
    }

    /// <summary>One statement for each range. Joined by "or", they would make the server read an index from its beginning.</summary>
    private IEnumerable<string> Pages(QueryPlan part, IndexUse? use, bool usesTenantIndex, QueryPosition? after, long limit)
    {
        var (conditions, isSorted) = (_conditions.Of(part, usesTenantIndex), use is { Sorts: true });
        string[] ranges = after is null ? ["true"] : _conditions.RangesAfter(part.Order, after, splitsTies: isSorted);
        // The server does not see that "is null" fixes a column, so the order names the fixed columns too.
        var fixedColumns = use is { Sorts: true } ? use.Index.Columns.Take(use.Equal) : [];
        var order = By(fixedColumns.Select(column => column with { IsDescending = column.IsDescending != use!.IsReversed })
            .Concat(part.Order));
        // It has no statistics of a tenant's share, and would read and sort all if it expects less than a page. An unknown limit makes it
        // prefer the plan that starts fastest.
        var rows = isSorted && usesTenantIndex && QueryIndex.TenantOf(part.KeyPrefix) is not null
            ? Invariant($"(select {limit})")
            : Invariant($"{limit}");
        return ranges.Select(range => $"(select key, document from {view} where {conditions} and {range} {order} limit {rows})");
    }

    private void Aggregate(string columns)
    {
        var isNarrowed = IndexUse.Split(plan, Indexes).All(part => IndexUse.Ranked(part, Indexes).Any(use => use.Narrows));
        command.CommandText = $"select {columns} from {view} where {_conditions.Of(plan, isNarrowed)}";
    }

    private IndexUse? Best(QueryPlan part) => IndexUse.Ranked(part, Indexes) is [var best, ..] ? best : null;

    private static string By(IEnumerable<QuerySort> order) =>
        $"order by {string.Concat(order.Select(sort => $"{PropertySql.Sorted(sort)}, "))}key";
}
