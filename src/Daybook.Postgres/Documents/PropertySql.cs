using Daybook.Projections.Queries;

namespace Daybook.Postgres.Documents;

/// <summary>The expressions that queries and indexes share. They use only immutable built-in functions, so any release can write to an
/// indexed table. A changed expression is another index.</summary>
internal static class PropertySql
{
    /// <summary>The part of a key that <see cref="QueryIndex.TenantOf"/> returns.</summary>
    internal const string Tenant = "split_part(key, '/', 1)";

    internal const string HasTenant = "key >= '@tenant:' and key < '@tenant;'";

    /// <summary>The value to compare and sort by. A time is its ticks since 1970.</summary>
    internal static string Value(QueryProperty property, string owner = "document") => Value(Text(property, owner), property.Kind);

    /// <summary>The same value in a form that the server computes faster, but that no index has.</summary>
    internal static string Unindexed(QueryProperty property) => property.Path is [var name]
        ? Value($"(document ->> '{name.Replace("'", "''", StringComparison.Ordinal)}')", property.Kind)
        : Value(property);

    internal static string Text(QueryProperty property, string owner = "document") => $"({owner} #>> {PathOf(property)})";

    internal static string Json(QueryProperty property, string owner = "document") => $"({owner} #> {PathOf(property)})";

    /// <param name="text">An ISO 8601 date or time.</param>
    /// <param name="name">See <see cref="QueryTerm.DatePart"/>.</param>
    internal static string DatePart(string text, string name) => name switch
    {
        nameof(DateTime.Date) => Value($"(left({text}, 10) || 'T00:00:00')", QueryValueKind.ClockTime),
        nameof(DateTime.DayOfWeek) => DatePart(text, "dow"),
        nameof(DateTime.DayOfYear) => DatePart(text, "doy"),
        _ => $"date_part('{name}', left({text}, 19)::timestamp)::numeric",
    };

    internal static string Sorted(QuerySort sort) => $"{Value(sort.Property)} {(sort.IsDescending ? "desc" : "asc")}";

    private static string Value(string text, QueryValueKind kind) => kind switch
    {
        QueryValueKind.Text => $"({text} collate \"C\")",
        QueryValueKind.Number => $"({text}::numeric)",
        QueryValueKind.Instant => $"(({Seconds(text)} - {Offset(text)}) * 10000000 + {Fraction(text)})",
        _ => $"(({Seconds(text)}) * 10000000 + {Fraction(text)})",
    };

    private static string PathOf(QueryProperty property) => $"'{{{string.Join(',', property.Path.Select(Quoted))}}}'";

    private static string Quoted(string name) =>
        $"\"{name.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal).Replace("'", "''", StringComparison.Ordinal)}\"";

    /// <summary>A cast to a timestamp depends on the session and rounds to microseconds, so the digits are read by position.</summary>
    private static string Seconds(string text)
    {
        string At(int start, int length = 2) => FormattableString.Invariant($"substr({text}, {start}, {length})::int");
        return $"date_part('epoch', make_timestamp({At(1, 4)}, {At(6)}, {At(9)}, {At(12)}, {At(15)}, {At(18)}))::bigint";
    }

    private static string Offset(string text) => $"case when left(right({text}, 6), 1) in ('+', '-') then " +
        $"left(right({text}, 6), 3)::int * 3600 + overlay(right({text}, 6) placing '' from 2 for 3)::int * 60 else 0 end";

    private static string Fraction(string text) =>
        $"rpad(substr(split_part(translate(substr({text}, 20), '-Z', '++'), '+', 1), 2), 7, '0')::bigint";
}
