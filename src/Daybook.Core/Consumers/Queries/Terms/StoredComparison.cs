using System.Collections;
using System.Linq.Expressions;
using System.Text.Json;
using static Daybook.Projections.Queries.QueryExpressions;

namespace Daybook.Projections.Queries;

/// <summary>Compares a property with a value by an operator that its type may lack in C#. Texts then compare in their sort order, and
/// lists and objects by their JSON.</summary>
internal static class StoredComparison
{
    public static TranslatedFilter[] Translate(
        LambdaExpression property, ExpressionType comparison, object? value, JsonSerializerOptions json)
    {
        var query = new QueryLambda(property, json);
        var member = query.ToMember();
        var form = member.Form;
        var isEquality = comparison is ExpressionType.Equal or ExpressionType.NotEqual;
        var body = property.Body is UnaryExpression { Type.IsValueType: false, Operand.Type.IsValueType: true } boxed
            ? boxed.Operand
            : property.Body;
        if (!isEquality && (value is null || !form.HasOrder))
            throw member.Unsupported($"{(value is null ? "null" : $"a {form.Type.Name}")} has no order. Compare it for equality");
        if (value is not null && !body.Type.IsInstanceOfType(value))
            throw member.Unsupported($"the value is not a {body.Type.Name}. Pass one of the property's type");
        if ((value is null || form.IsSingleValue) && Operator(comparison, body, value) is { } test)
            return query.Conditions.Of(test, isWanted: true);
        foreach (var text in (value as IEnumerable)?.OfType<string>() ?? [])
            WellFormed.Check(text, "A value in the query");
        var written = value is null ? default : QueryComparison.Write(form, value);
        var isWhole = written.ValueKind is JsonValueKind.Object or JsonValueKind.Array;
        var kind = written.ValueKind == JsonValueKind.Number ? QueryValueKind.Number : form.Kind;
        var filter = new QueryFilter(new QueryProperty(member.Path, kind), comparison, QueryValue.TextOf(written));
        if (HoldsNul(written))
            throw QueryComparison.Invalid("the value contains U+0000. Pass another value");
        JsonElement In(object document) => member.ValueIn(document) is { } stored ? form.Write(stored) : default;
        QueryValue Parsed(string? text) => JsonConditions.Parse(text, filter.Property);
        var result = TranslatedFilter.InProcess(filter, isWhole
            ? document => In(document) is { ValueKind: not JsonValueKind.Undefined } stored && JsonElement.DeepEquals(stored, written)
            : document => JsonConditions.Holds(Parsed(QueryValue.TextOf(In(document))), comparison, Parsed(filter.Value)));
        if (member.IsStored)
        {
            result = isWhole
                ? result with { Term = new QueryTerm.SameJson(filter.Property, filter.Value!), IsExact = true }
                : result with { Stored = [[filter]], IsExact = true };
        }
        return [member.Limited(isWhole && comparison == ExpressionType.NotEqual ? result.Negated() : result)];
    }

    /// <summary>The comparison in C#; null if the type has none.</summary>
    private static BinaryExpression? Operator(ExpressionType comparison, Expression property, object? value)
    {
        if (value is null && !CanBeNull(property.Type))
            return null;
        try
        {
            var test = Expression.MakeBinary(comparison, property, Expression.Constant(value, property.Type));
            return value is null || test.Method is not null || property.Type.IsValueType ? test : null;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    private static bool HoldsNul(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.String => json.GetString()!.Contains('\0'),
        JsonValueKind.Array => json.EnumerateArray().Any(HoldsNul),
        JsonValueKind.Object => json.EnumerateObject().Any(member => member.Name.Contains('\0') || HoldsNul(member.Value)),
        _ => false,
    };
}
