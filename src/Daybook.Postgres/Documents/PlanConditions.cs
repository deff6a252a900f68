using System.Globalization;
using System.Linq.Expressions;
using Daybook.Postgres.Schema;
using Daybook.Projections.Queries;
using Npgsql;
using static Daybook.Postgres.Documents.PropertySql;

namespace Daybook.Postgres.Documents;

/// <summary>Writes the conditions of a plan. Values become parameters of a command.</summary>
internal sealed partial class PlanConditions(NpgsqlCommand command)
{
    private const int MostSearched = 16;

    private static long s_longLists;

    /// <summary>The JSON whose properties the filters name.</summary>
    private string Owner { get; init; } = "document";

    /// <param name="plan">The plan.</param>
    /// <param name="usesTenantIndex">Whether to name the tenant as its indexes do. A key range as well would make the server expect far
    /// too few rows.</param>
    internal string Of(QueryPlan plan, bool usesTenantIndex)
    {
        List<string> conditions = [All(plan.Filters), .. plan.Choices.Select(Any), .. plan.Conditions.Select(each => Of(each.Term))];
        var tenant = usesTenantIndex ? QueryIndex.TenantOf(plan.KeyPrefix) : null;
        if (tenant is not null)
            conditions.Add($"{HasTenant} and {Tenant} = {Parameter(tenant)}");
        if (plan.KeyPrefix is { } prefix && (tenant is null || prefix.Length > tenant.Length + 1)) // a range of the primary key
        {
            conditions.Add($"key >= {Parameter(prefix)}");
            if (TextRange.EndOf(prefix) is { } end)
                conditions.Add($"key < {Parameter(end)}");
        }
        return string.Join(" and ", conditions);
    }

    /// <summary>Disjoint conditions that together select what follows a position, judging by the sort keys from one on.</summary>
    /// <param name="order">The sort keys.</param>
    /// <param name="after">The position.</param>
    /// <param name="splitsTies">Whether ties get ranges of their own. Each is a seek in an index, but a scan without one.</param>
    /// <param name="from">The first sort key to judge by.</param>
    internal string[] RangesAfter(IReadOnlyList<QuerySort> order, QueryPosition after, bool splitsTies, int from = 0)
    {
        if (from == order.Count)
            return [$"key > {Parameter(after.Key)}"];
        var (property, isDescending) = order[from];
        var (value, ties) = (Value(property), RangesAfter(order, after, splitsTies, from + 1));
        ties = splitsTies ? ties : [$"({string.Join(" or ", ties)})"];
        if (after.Values[from] is not { } text)
            return [.. ties.Select(tie => $"{value} is null and {tie}"), .. isDescending ? new[] { $"{value} is not null" } : []];
        var (last, beyond) = (Parameter(text, property.Kind), isDescending ? "<" : ">");
        string[] ranges = splitsTies
            ? [.. ties.Select(tie => $"{value} = {last} and {tie}"), $"{value} {beyond} {last}"]
            : [$"{value} {beyond}= {last} and ({value} {beyond} {last} or {ties[0]})"];
        return isDescending ? ranges : [.. ranges, $"{value} is null"];
    }

    /// <summary>The server hashes a subquery, whereas it searches an array for each row.</summary>
    private string All(IReadOnlyList<QueryFilter> filters)
    {
        var (excluded, others) = ValueLists.In(filters);
        var lists = excluded.Select(list => $"({Value(list.Property, Owner)} in (select unnest({Parameter(list)}))) is not true");
        return string.Join(" and ", others.Select(Condition).Concat(lists).DefaultIfEmpty("true"));
    }

    private string Any(QueryChoice choice)
    {
        var (wanted, others) = ValueLists.In(choice);
        return $"({string.Join(" or ", others.Select(All).Concat(wanted.Select(OneOf)).DefaultIfEmpty("false"))})";
    }

    /// <summary>An index can serve an array. The server hashes it only in a plan for these very values, so a comment that never repeats
    /// keeps a statement with a long one from being prepared.</summary>
    private string OneOf(ValueList list) => $"{Value(list.Property, Owner)} = any({Parameter(list)})" +
        (list.Values.Length > MostSearched ? FormattableString.Invariant($" /* {Interlocked.Increment(ref s_longLists)} */") : "") +
        (list.Others.Length > 0 ? $" and {All(list.Others)}" : "");

    private string Parameter(ValueList list)
    {
        var kind = list.Property.Kind;
        string[] values = [.. list.Values.Select(value => Checked(Sent(value, kind)))];
        return $"{Add(new NpgsqlParameter<string[]> { TypedValue = values })}::{TypeOf(kind)}[]";
    }

    private string Condition(QueryFilter filter) => (filter.Operator, filter.Value) switch
    {
        (ExpressionType.Equal, null) => $"{Value(filter.Property, Owner)} is null",
        (ExpressionType.NotEqual, null) => $"{Value(filter.Property, Owner)} is not null",
        (_, null) => "false",
        (var comparison, { } value) => $"{Value(filter.Property, Owner)} {Operator(comparison)} {Parameter(value, filter.Property.Kind)}",
    };

    private string Parameter(string key) => $"{Add(new NpgsqlParameter<string> { TypedValue = Checked(key) })}::text";

    private string Parameter(string text, QueryValueKind kind) =>
        $"{Add(new NpgsqlParameter<string> { TypedValue = Checked(Sent(text, kind)) })}::{TypeOf(kind)}";

    private string Add(NpgsqlParameter parameter)
    {
        command.Parameters.Add(parameter);
        return string.Create(CultureInfo.InvariantCulture, $"${command.Parameters.Count}");
    }

    /// <summary>A value in the form that <see cref="PropertySql"/> gives its property.</summary>
    private static string Sent(string text, QueryValueKind kind)
    {
        if (kind is QueryValueKind.Text or QueryValueKind.Number)
            return text.Replace('\0', '\u0001');
        var time = DateTimeOffset.Parse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
        return ((kind == QueryValueKind.Instant ? time.UtcTicks : time.Ticks) - DateTime.UnixEpoch.Ticks)
            .ToString(CultureInfo.InvariantCulture);
    }

    private static string Checked(string text) => StorableText.Problem(text) is not { } problem ? text
        : throw new DaybookException(ErrorCode.InvalidArgument, $"The cursor or a value of the query {problem}, which no document can.");

    private static string TypeOf(QueryValueKind kind) =>
        kind == QueryValueKind.Text ? "text" : kind == QueryValueKind.Number ? "numeric" : "bigint";

    private static string Operator(ExpressionType comparison) => comparison switch
    {
        ExpressionType.Equal => "=",
        ExpressionType.LessThan => "<",
        ExpressionType.LessThanOrEqual => "<=",
        ExpressionType.GreaterThan => ">",
        _ => ">=",
    };
}
