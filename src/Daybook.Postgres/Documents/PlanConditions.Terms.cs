using System.Globalization;
using System.Linq.Expressions;
using System.Text.Json;
using Daybook.Projections.Queries;
using Npgsql;
using static System.FormattableString;
using static Daybook.Postgres.Documents.PropertySql;

namespace Daybook.Postgres.Documents;

internal sealed partial class PlanConditions
{
    /// <summary>Numbers from this one on round to more than the greatest decimal.</summary>
    private const string BeyondDecimal = "79228162514264337593543950335.5";

    /// <summary>Writes a value or a condition. A condition that gives null does not hold.</summary>
    internal string Of(QueryTerm? term) => term switch
    {
        null => "document",
        QueryTerm.Element element => Invariant($"e{element.Number}.value"),
        QueryTerm.Entry entry => $"({Json(entry.Dictionary)} -> {Parameter(entry.Key)})",
        QueryTerm.Value value => Value(value.Property, Of(value.Owner)),
        QueryTerm.Constant { Text: { } text } constant => Parameter(text, constant.Kind),
        QueryTerm.Constant missing => $"null::{TypeOf(missing.Kind)}",
        QueryTerm.Operation operation => Operation(operation.Operator, [.. operation.Operands.Select(Of)]),
        QueryTerm.Wrapped(var number, var min, var max) when max - min + 1 is var size =>
            Invariant($"(mod(mod({Of(number)} - ({min}), {size}) + {size}, {size}) + ({min}))"),
        QueryTerm.Rounded rounded => Rounded(Of(rounded.Number)),
        QueryTerm.DatePart part => DatePart(Text(part.Time.Property, Of(part.Time.Owner)), part.Name),
        QueryTerm.Count count => $"(select count(*)::numeric {Matches(count.List, count.Each, count.Condition)})",
        QueryTerm.Any any => $"exists (select {Matches(any.List, any.Each, any.Condition)})",
        QueryTerm.Has has => $"{Json(has.List)} @> any({Samples(has)})",
        QueryTerm.Exists exists => $"({Of(exists.Key)} is not null)",
        QueryTerm.Filters filters => new PlanConditions(command) { Owner = Of(filters.Owner) }.Any(filters.Choice),
        QueryTerm.SameJson same => $"{PropertySql.Json(same.Property)} = {Parameter(same.Json)}::jsonb",
        QueryTerm.Pattern pattern => $"({Of(pattern.Text)} ~ {Parameter(RegexOf(pattern))})",
        QueryTerm.Words words => Search(words),
        _ => throw new ArgumentOutOfRangeException(nameof(term)),
    };

    private static string Operation(ExpressionType kind, string[] parts) => kind switch
    {
        ExpressionType.AndAlso => $"({string.Join(" and ", parts.DefaultIfEmpty("true"))})",
        ExpressionType.OrElse => $"({string.Join(" or ", parts.DefaultIfEmpty("false"))})",
        ExpressionType.Not => $"(({parts[0]}) is not true)",
        ExpressionType.Equal => $"({parts[0]} is not distinct from {parts[1]})",
        ExpressionType.NotEqual => $"({parts[0]} is distinct from {parts[1]})",
        ExpressionType.Coalesce => $"coalesce({parts[0]}, {parts[1]})",
        ExpressionType.Add => $"({parts[0]} + {parts[1]})",
        ExpressionType.Subtract => $"({parts[0]} - {parts[1]})",
        ExpressionType.Multiply => $"({parts[0]} * {parts[1]})",
        ExpressionType.Divide => $"div({parts[0]}, {parts[1]})",
        ExpressionType.Modulo => $"mod({parts[0]}, {parts[1]})",
        ExpressionType.And => $"({parts[0]}::bigint & {parts[1]}::bigint)::numeric",
        ExpressionType.Or => $"({parts[0]}::bigint | {parts[1]}::bigint)::numeric",
        _ => $"({parts[0]} {Operator(kind)} {parts[1]})",
    };

    /// <summary>A decimal keeps as many places as fit into 96 bits, up to 28. The server would round ties away from zero.</summary>
    private static string Rounded(string number) => $"""
        (select case when x = 0 or (scale(x) <= 10 and abs(x) < 1e18) then x when abs(x) < {BeyondDecimal} then (
            select (round(m) - case when abs(m - trunc(m)) = 0.5 then mod(round(m), 2) else 0 end) * ('1e-' || places)::numeric
            from (select least(28, scale(x), length(div({BeyondDecimal}, abs(x))::text) - 1) as places) p,
                lateral (select x * ('1e' || places)::numeric as m) shifted) end
        from (select {number} as x offset 0) unrounded)
        """;

    /// <summary>The subquery hides the words from the planner, so that it keeps one plan. Planning takes longer than most searches.
    /// </summary>
    private string Search(QueryTerm.Words words) =>
        $"{WordsSql.Of(words.Texts)} @@ (select {Parameter(string.Join(" & ", words.Prefixes.Select(word => $"'{word}':*")))}::tsquery)";

    private string Json(QueryTerm.Value value) => PropertySql.Json(value.Property, Of(value.Owner));

    private string Matches(QueryTerm.Value list, QueryTerm.Element each, QueryTerm condition) =>
        Invariant($"from jsonb_array_elements(nullif({Json(list)}, 'null')) as e{each.Number}(value) where {Of(condition)}");

    /// <summary>A list with one element for each value. What compares as a text may be stored as a bool or, like an enum without a name,
    /// as a number.</summary>
    private string Samples(QueryTerm.Has has)
    {
        static string Quoted(string text) => $"\"{JsonEncodedText.Encode(Checked(text))}\"";
        static bool IsBare(string text) => text is "true" or "false"
            || (Int128.TryParse(text, CultureInfo.InvariantCulture, out var number) && Invariant($"{number}") == text);
        var values = has.Member.Kind == QueryValueKind.Number ? has.Values : has.Values.Select(Quoted).Concat(has.Values.Where(IsBare));
        var lists = values.Select(value => $"[{has.Member.Path.Reverse().Aggregate(value, (json, name) => $"{{{Quoted(name)}:{json}}}")}]");
        return $"{Add(new NpgsqlParameter<string[]> { TypedValue = [.. lists] })}::jsonb[]";
    }

    private static string RegexOf(QueryTerm.Pattern pattern)
    {
        static string Escaped(string one) => char.IsAscii(one[0]) && !char.IsAsciiLetterOrDigit(one[0]) ? $"\\{one}" : one;
        var places = pattern.Places.Select(characters => $"[{string.Concat(characters.Select(Escaped))}]");
        return $"{(pattern.IsAtStart ? "^" : "")}{string.Concat(places)}{(pattern.IsAtEnd ? "$" : "")}";
    }
}
