using System.Globalization;
using System.Linq.Expressions;
using System.Text;
using Daybook.Postgres.Schema;
using Daybook.Projections.Queries;
using Npgsql;

namespace Daybook.Postgres.Documents;

/// <summary>Writes a query's plan into a command. Values become parameters, and properties the expressions that indexes have.</summary>
internal sealed class PlanStatement(NpgsqlCommand command, string view, QueryPlan plan)
{
    internal void Count() => command.CommandText = $"select count(*) from {view} where {Conditions()}";

    /// <summary>Selects the key, the document and the text of each sort value.</summary>
    internal void Find(QueryPosition? after, int limit)
    {
        var conditions = Conditions();
        var order = string.Concat(plan.Order.Select(sort => $"{Value(sort.Property)} {(sort.IsDescending ? "desc" : "asc")}, "));
        var first = $"order by {order}key limit {limit.ToString(CultureInfo.InvariantCulture)}";
        // Joined by "or", the ranges would make the server read an index from its beginning.
        string[] ranges = after is null ? ["true"] : RangesAfter(after, 0);
        var parts = ranges.Select(range => $"(select key, document from {view} where {conditions} and {range} {first})");
        var values = string.Concat(plan.Order.Select(sort => $", document #>> {DocumentProperty.PathOf(sort.Property.Path)}"));
        command.CommandText = $"select key, document{values} from ({string.Join(" union all ", parts)}) as page {first}";
    }

    /// <summary>Disjoint conditions that together select what follows a position, judging by the sort keys from an index on.</summary>
    private string[] RangesAfter(QueryPosition after, int index)
    {
        if (index == plan.Order.Count)
            return [$"key > {Parameter(after.Key)}"];
        var (property, isDescending) = plan.Order[index];
        var (value, tie) = (Value(property), string.Join(" or ", RangesAfter(after, index + 1)));
        if (after.Values[index] is not { } text)
            return isDescending ? [$"{value} is null and ({tie})", $"{value} is not null"] : [$"{value} is null and ({tie})"];
        var last = Parameter(text, property.Kind);
        return isDescending
            ? [$"{value} <= {last} and ({value} < {last} or {tie})"]
            : [$"{value} >= {last} and ({value} > {last} or {tie})", $"{value} is null"];
    }

    private string Conditions()
    {
        List<string> conditions = ["true", .. plan.Filters.Select(Condition)];
        if (plan.KeyPrefix is { } prefix) // as a range, which the primary key serves
        {
            conditions.Add($"key >= {Parameter(prefix)}");
            if (EndOf(prefix) is { } end)
                conditions.Add($"key < {Parameter(end)}");
        }
        return string.Join(" and ", conditions);
    }

    private string Condition(QueryFilter filter) => (filter.Operator, filter.Value) switch
    {
        (ExpressionType.Equal, null) => $"{Value(filter.Property)} is null",
        (ExpressionType.NotEqual, null) => $"{Value(filter.Property)} is not null",
        (_, null) => "false",
        (var comparison, { } value) => $"{Value(filter.Property)} {Operator(comparison)} {Parameter(value, filter.Property.Kind)}",
    };

    /// <summary>A value in the form that <see cref="Value"/> gives its property.</summary>
    private string Parameter(string text, QueryValueKind kind)
    {
        if (kind is QueryValueKind.Text or QueryValueKind.Number)
            return Parameter(text.Replace('\0', '\u0001'), kind == QueryValueKind.Text ? "text" : "numeric");
        var time = DateTimeOffset.Parse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
        var ticks = (kind == QueryValueKind.Instant ? time.UtcTicks : time.Ticks) - DateTime.UnixEpoch.Ticks;
        return Parameter(ticks.ToString(CultureInfo.InvariantCulture), "bigint");
    }

    private string Parameter(string text, string type = "text")
    {
        if (StorableText.Problem(text) is { } problem)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The cursor or a value of the query {problem}, which no document can.");
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = text });
        return string.Create(CultureInfo.InvariantCulture, $"${command.Parameters.Count}::{type}");
    }

    /// <summary>The least text that is greater than all texts with the prefix; null if there is none.</summary>
    private static string? EndOf(string prefix)
    {
        for (var rest = prefix.AsSpan(); !rest.IsEmpty;)
        {
            _ = Rune.DecodeLastFromUtf16(rest, out var last, out var length);
            rest = rest[..^length];
            if (last.Value < 0x10FFFF)
                return string.Concat(rest, char.ConvertFromUtf32(last.Value == 0xD7FF ? 0xE000 : last.Value + 1));
        }
        return null;
    }

    private static string Value(QueryProperty property)
    {
        var path = DocumentProperty.PathOf(property.Path);
        var text = $"(document #>> {path})";
        return property.Kind switch
        {
            QueryValueKind.Text => DocumentProperty.TextAt(path),
            QueryValueKind.Number => DocumentProperty.CastAt(path, "numeric"),
            QueryValueKind.Instant => Ticks(text, $"(left({text}, 19) || ltrim(substr({text}, 20), '.0123456789'))::timestamptz"),
            _ => Ticks(text, $"left({text}, 19)::timestamp"),
        };
    }

    /// <summary>The server rounds to microseconds, so it parses only whole seconds. The fraction starts at character 20.</summary>
    private static string Ticks(string text, string seconds) => $"(date_part('epoch', {seconds})::bigint * 10000000 + " +
        $"rpad(substr(split_part(translate(substr({text}, 20), '-Z', '++'), '+', 1), 2), 7, '0')::bigint)";

    private static string Operator(ExpressionType comparison) => comparison switch
    {
        ExpressionType.Equal => "=",
        ExpressionType.NotEqual => "is distinct from",
        ExpressionType.LessThan => "<",
        ExpressionType.LessThanOrEqual => "<=",
        ExpressionType.GreaterThan => ">",
        _ => ">=",
    };
}
