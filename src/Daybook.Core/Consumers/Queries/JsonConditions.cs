using System.Linq.Expressions;
using System.Text.Json;

namespace Daybook.Projections.Queries;

/// <summary>Checks the conditions of a plan on the JSON of a document.</summary>
internal static class JsonConditions
{
    public static Predicate<JsonElement> Of(QueryPlan plan) => All([Of(plan.Filters), .. plan.Choices.Select(Of)]);

    public static string? TextAt(JsonElement value, QueryProperty property) => QueryValue.TextOf(At(value, property));

    /// <summary>Returns an undefined element if the property is missing.</summary>
    public static JsonElement At(JsonElement value, QueryProperty property)
    {
        foreach (var name in property.Path)
        {
            if (value.ValueKind != JsonValueKind.Object || !value.TryGetProperty(name, out var member))
                return default;
            value = member;
        }
        return value;
    }

    public static QueryValue Parse(string? text, QueryProperty property) => QueryValue.Parse(text, property.Kind)
        ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"A value of '{string.Join('.', property.Path)}' cannot be compared as a {property.Kind}. Make its JSON converter write " +
            "all values in the same format.");

    private static Predicate<JsonElement> Of(QueryChoice choice)
    {
        var (wanted, others) = ValueLists.In(choice);
        Predicate<JsonElement>[] alternatives =
            [.. wanted.Select(list => All([Of(list, isWanted: true), Of(list.Others)])), .. others.Select(Of)];
        return root => Array.Exists(alternatives, holds => holds(root));
    }

    private static Predicate<JsonElement> Of(IReadOnlyList<QueryFilter> filters)
    {
        var (excluded, others) = ValueLists.In(filters);
        return All([.. others.Select(Of), .. excluded.Select(list => Of(list, isWanted: false))]);
    }

    private static Predicate<JsonElement> Of(ValueList list, bool isWanted)
    {
        var values = list.Values.Select(value => Parse(value, list.Property)).ToHashSet();
        return root => values.Contains(Parse(TextAt(root, list.Property), list.Property)) == isWanted;
    }

    private static Predicate<JsonElement> Of(QueryFilter filter)
    {
        var operand = Parse(filter.Value, filter.Property);
        return root => Holds(Parse(TextAt(root, filter.Property), filter.Property), filter.Operator, operand);
    }

    private static Predicate<JsonElement> All(Predicate<JsonElement>[] tests) => root => Array.TrueForAll(tests, holds => holds(root));

    public static bool Holds(QueryValue left, ExpressionType comparison, QueryValue right) => comparison switch
    {
        ExpressionType.Equal => left == right,
        ExpressionType.NotEqual => left != right,
        _ when left.IsNull || right.IsNull => false,
        ExpressionType.LessThan => QueryValue.Compare(left, right) < 0,
        ExpressionType.LessThanOrEqual => QueryValue.Compare(left, right) <= 0,
        ExpressionType.GreaterThan => QueryValue.Compare(left, right) > 0,
        _ => QueryValue.Compare(left, right) >= 0,
    };
}
