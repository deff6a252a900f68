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

    internal void Count() => command.CommandText = $"select count(*) {Matches()}";

    /// <summary>Selects the key and document that come first in each group, and the columns that <see cref="TotalsOf"/> reads. Without
    /// keys, there is one row, which has no document.</summary>
    internal void Group(IReadOnlyList<QueryTerm> keys, IReadOnlyList<QueryTotal> totals, int limit)
    {
        var columns = string.Concat(totals.Select((total, i) => (total.Kind, total.Number is null ? "*" : Invariant($"n{i}")) switch
        {
            (QueryTotalKind.Sum, var number) =>
                $", coalesce(sum({number}), 0)::text, {(total.IsInteger ? "'0'" : $"coalesce(sum(abs({number})), 0)::text")}",
            var (kind, number) => $", {kind}({number})::text",
        }));
        var values = keys.Select((key, i) => Invariant($", {ValueOf(key)} as k{i}"))
            .Concat(totals.Select((total, i) => total.Number is null ? "" : Invariant($", {ValueOf(total.Number)} as n{i}")));
        var rows = $"select key{string.Concat(values)} {Matches()}";
        if (keys.Count == 0)
        {
            command.CommandText = $"select '', null, null{columns} from ({rows}) as terms";
            return;
        }
        // Without "offset 0" the server expects a group for each row, and sorts the whole documents.
        var groups = $"select min(key) as first_key{columns} from ({rows} offset 0) as terms " +
            Invariant($"group by {string.Join(", ", keys.Select((_, i) => Invariant($"k{i}")))} order by 1 limit {limit}");
        command.CommandText = $"select key, document, totals.* from ({groups}) as totals join {view} on key = first_key order by key";
    }

    /// <summary>Returns null if C# may round a sum. If the sum of the magnitudes fits a decimal with all its digits, so does every partial
    /// sum.</summary>
    internal static decimal?[]? TotalsOf(NpgsqlDataReader row, IReadOnlyList<QueryTotal> totals)
    {
        var numbers = new decimal?[totals.Count];
        for (int i = 0, column = 3; i < numbers.Length; i++, column++)
        {
            var text = row.IsDBNull(column) ? null : row.GetString(column);
            if (totals[i].Kind == QueryTotalKind.Sum && !FitsDecimal(row.GetString(++column)))
                return null;
            numbers[i] = text is null ? null : decimal.Parse(text, NumberStyles.Number, CultureInfo.InvariantCulture);
        }
        return numbers;
    }

    /// <summary>Selects the key, the document and the text of each sort value.</summary>
    internal void Find(QueryPosition? after, int limit, long offset = 0)
    {
        if (plan.Conditions.SelectMany(condition => condition.Term.Conjuncts()).Any(term => term is QueryTerm.Words))
        {
            // The server underrates the cost of finding a document's words, and would do that for each row of an index in the right order.
            new PlanStatement(command, $"(select key, document {Matches()} offset 0) as matches", new(null, [], plan.Order))
                .Find(after, limit, offset);
            return;
        }
        var split = IndexUse.Split(plan, Indexes);
        var uses = split.Select(Best).ToList();
        var isSplit = split.Count is > 1 and <= MaxParts && uses.TrueForAll(use => use is { Sorts: true });
        // A range on a property does not help a tenant's page in key order, which the primary key serves.
        var usesTenantIndex = uses.TrueForAll(use => use is not null && (use.Equal > 0 || plan.Order.Count > 0));
        List<string> pages = isSplit
            ? [.. uses.SelectMany(use => Pages(use!.Plan, use, usesTenantIndex, after, offset + limit))]
            : [.. Pages(plan, Best(plan), usesTenantIndex, after, offset + limit)];
        var values = string.Concat(plan.Order.Select(sort => $", {PropertySql.Text(sort.Property)}"));
        var all = string.Join(isSplit ? " union " : " union all ", pages);
        var merged = pages.Count == 1 ? "" : Invariant($" {By(plan.Order)} limit {limit}"); // the server would sort a lone page again
        command.CommandText = $"select key, document{values} from ({all}) as page{merged}"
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

    private string ValueOf(QueryTerm term) =>
        term is QueryTerm.Value { Owner: null } value ? PropertySql.Unindexed(value.Property) : _conditions.Of(term);

    private string Matches()
    {
        var isNarrowed = IndexUse.Split(plan, Indexes).All(part => IndexUse.Ranked(part, Indexes).Any(use => use.Narrows));
        return $"from {view} where {_conditions.Of(plan, isNarrowed)}";
    }

    private static bool FitsDecimal(string number) => number.Split('.') is var parts && (parts.Length == 1 || parts[1].Length <= MaxScale)
        && decimal.TryParse(string.Concat(parts), NumberStyles.None, CultureInfo.InvariantCulture, out _);

    private IndexUse? Best(QueryPlan part) => IndexUse.Ranked(part, Indexes) is [var best, ..] ? best : null;

    private static string By(IEnumerable<QuerySort> order) =>
        $"order by {string.Concat(order.Select(sort => $"{PropertySql.Sorted(sort)}, "))}key";
}
