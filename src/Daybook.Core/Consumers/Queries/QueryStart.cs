using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>Translates <see cref="string.StartsWith(string, StringComparison)"/>. Only an ordinal prefix is a range of texts.</summary>
internal static class QueryStart
{
    /// <summary>Whether a call tests the start of a property for a value of the caller.</summary>
    public static bool Accepts(MethodCallExpression call, QueryLambda query) =>
        call is { Method.Name: nameof(string.StartsWith), Object: { } text } && text.Type == typeof(string) && query.IsProperty(text)
        && !call.Arguments.Any(query.UsesDocument);

    /// <param name="member">The text.</param>
    /// <param name="call">The call, with constants as its arguments.</param>
    /// <param name="isWanted">False if the call is negated.</param>
    public static TranslatedFilter Translate(QueryMember member, MethodCallExpression call, bool isWanted)
    {
        object?[] arguments = [.. call.Arguments.Select(argument => ((ConstantExpression)argument).Value)];
        var prefix = arguments[0]?.ToString() ?? throw QueryComparison.Invalid("the argument of StartsWith is null. Pass a text");
        WellFormed.Check(prefix, "A value in the query");
        if (prefix.Contains('\0'))
            throw QueryComparison.Invalid("the argument of StartsWith contains U+0000. Pass another text");
        var (property, starts) = (new QueryProperty(member.Path, QueryValueKind.Text), member.Compile(call));
        var filter = TranslatedFilter.InProcess(
            new QueryFilter(property, isWanted ? ExpressionType.Equal : ExpressionType.NotEqual, $"starts:{string.Join(',', arguments)}"),
            document => (member.ValueIn(document) is { } text && starts(text) is true) == isWanted);
        // PostgreSQL compares U+0000 as U+0001.
        var isRange = arguments is [char] or [_, StringComparison.Ordinal] && !prefix.Contains('\u0001');
        return isRange && member.IsStored && member.Form.IsBuiltIn && member.Form.Type == typeof(string)
            ? filter with { Stored = Range(property, prefix, isWanted), IsExact = true }
            : filter;
    }

    private static IReadOnlyList<QueryFilter>[] Range(QueryProperty property, string prefix, bool isWanted)
    {
        var end = TextRange.EndOf(prefix);
        QueryFilter Is(ExpressionType comparison, string? value) => new(property, comparison, value);
        if (isWanted)
            return [[Is(ExpressionType.GreaterThanOrEqual, prefix), .. end is null ? [] : new[] { Is(ExpressionType.LessThan, end) }]];
        IReadOnlyList<QueryFilter>[] before = [[Is(ExpressionType.Equal, null)], [Is(ExpressionType.LessThan, prefix)]];
        return end is null ? before : [.. before, [Is(ExpressionType.GreaterThanOrEqual, end)]];
    }
}
