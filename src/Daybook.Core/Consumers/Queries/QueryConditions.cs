using System.Collections;
using System.Linq.Expressions;
using static Daybook.Projections.Queries.QueryExpressions;

namespace Daybook.Projections.Queries;

/// <summary>Translates conditions. A negation moves inward to the single tests, so that indexes can serve it.</summary>
internal sealed class QueryConditions(QueryLambda query)
{
    private const int MaxRepetitions = 100;

    /// <summary>Returns filters that must all hold.</summary>
    /// <param name="condition">The condition.</param>
    /// <param name="isWanted">False if it is negated.</param>
    public TranslatedFilter[] Of(Expression condition, bool isWanted) => condition switch
    {
        _ when !query.UsesDocument(condition) => ValueOf(condition) is true == isWanted ? [] : [TranslatedFilter.Never],
        UnaryExpression { NodeType: ExpressionType.Not, Method: null } not => Of(not.Operand, !isWanted),
        _ when QueryTypeTest.Of(condition) is { } test => [(test with { IsWanted = test.IsWanted == isWanted }).Translate(query)],
        BinaryExpression { NodeType: ExpressionType.AndAlso or ExpressionType.And } both => Join([both.Left, both.Right], true, isWanted),
        BinaryExpression { NodeType: ExpressionType.OrElse or ExpressionType.Or } any => Join([any.Left, any.Right], false, isWanted),
        ConditionalExpression choice when !query.UsesDocument(choice.Test) =>
            Of(ValueOf(choice.Test) is true ? choice.IfTrue : choice.IfFalse, isWanted),
        BinaryExpression test when Mirrored(test.NodeType) is not null => [Comparison(test, isWanted)],
        MethodCallExpression call => Call(call, isWanted),
        MemberExpression { Member.Name: "HasValue", Expression: { } owner } when Plain(owner.Type) != owner.Type =>
            Of(Expression.Equal(owner, Expression.Constant(null, owner.Type)), !isWanted),
        _ when query.IsProperty(condition) => [Comparison(Expression.Equal(condition, Expression.Constant(isWanted)), true)],
        _ => [QueryOperands.IsTrue(query.Operands.Computed(condition), isWanted)],
    };

    /// <summary>Whether <see cref="Of"/> knows more about a node than its value.</summary>
    public static bool IsCondition(Expression node) => node.Type == typeof(bool) && (Mirrored(node.NodeType) is not null
        || node.NodeType is ExpressionType.AndAlso or ExpressionType.And or ExpressionType.OrElse or ExpressionType.Or
            or ExpressionType.Not or ExpressionType.TypeIs or ExpressionType.Call);

    /// <summary>As in C#, a part is not evaluated if earlier ones decide: <c>range == null || o.Price > range.Min</c>.</summary>
    private TranslatedFilter[] Join(IEnumerable<Expression> parts, bool isAll, bool isWanted)
    {
        var needsAll = isAll == isWanted;
        TranslatedFilter[] joined = needsAll ? [] : [TranslatedFilter.Never];
        foreach (var part in parts)
        {
            if (needsAll ? IsNever(joined) : joined.Length == 0)
                break;
            var next = Of(part, isWanted);
            joined = needsAll ? [.. joined, .. next]
                : IsNever(joined) || next.Length == 0 ? next
                : IsNever(next) ? joined : [TranslatedFilter.Either(joined, next)];
        }
        return joined;
    }

    private static bool IsNever(TranslatedFilter[] filters) => Array.Exists(filters, each => ReferenceEquals(each, TranslatedFilter.Never));

    private TranslatedFilter[] Call(MethodCallExpression call, bool isWanted)
    {
        if (Rewritten(call) is { } simpler)
            return Of(simpler, isWanted);
        if (ListCall.Of(call) is { Method: nameof(Enumerable.Any) or nameof(Enumerable.All), Test: { } test } own
            && !query.UsesDocument(own.Source))
            return Join(Repeated(own.Source, test), own.Method == nameof(Enumerable.All), isWanted);
        if (QueryStart.Accepts(call, query))
        {
            var known = call.Update(call.Object, [.. call.Arguments.Select(each => Expression.Constant(ValueOf(each), each.Type))]);
            if (known.Arguments is not [_, ConstantExpression { Value: StringComparison.OrdinalIgnoreCase }])
                return [On(call.Object!, member => QueryStart.Translate(member, known, isWanted))];
        }
        if (QueryList.Of(call) is { } list && query.IsProperty(list.Item) && !query.UsesDocument(list.Source)
            && (list.Comparer is null || !query.UsesDocument(list.Comparer)))
        {
            var comparer = list.Comparer is null ? null : ValueOf(list.Comparer);
            return [On(list.Item, member => list.Translate(member, ValueOf(list.Source), comparer, isWanted))];
        }
        return [QueryOperands.IsTrue(query.Collections.Condition(call) ?? query.Operands.Computed(call), isWanted)];
    }

    /// <summary>The same test with <c>==</c>, which an index can serve; null for other calls.</summary>
    private BinaryExpression? Rewritten(MethodCallExpression call)
    {
        var parts = PartsOf(call);
        if (call.Method.DeclaringType == typeof(string) && call.Method.Name == nameof(string.IsNullOrEmpty))
        {
            return Expression.OrElse(
                Expression.Equal(parts[0], Expression.Constant(null, typeof(string))), Expression.Equal(parts[0], Expression.Constant("")));
        }
        var isEquality = call.Method.Name == nameof(Equals) && parts.Length >= 2 && parts[0].Type == parts[1].Type
            && call.Method.DeclaringType == parts[0].Type && PropertyForm.HasOneText(parts[0].Type)
            && (parts.Length == 2 || (!query.UsesDocument(parts[2]) && ValueOf(parts[2]) is StringComparison.Ordinal));
        return isEquality ? Expression.Equal(parts[0], parts[1]) : null;
    }

    /// <summary>A test for each of the caller's values, as in <c>words.All(word => o.Title.Contains(word))</c>.</summary>
    private static IEnumerable<Expression> Repeated(Expression source, LambdaExpression test)
    {
        var values = (ValueOf(source) as IEnumerable)?.Cast<object?>().Take(MaxRepetitions + 1).ToList()
            ?? throw QueryComparison.Invalid("the collection of Any or All is null. Pass an empty one");
        if (values.Count > MaxRepetitions)
            throw QueryComparison.Invalid($"the collection of Any or All has more than {MaxRepetitions} values. Use Contains, or split it");
        var parameter = test.Parameters[0];
        return values.Select(value => Replace(test.Body, node => node == parameter ? Expression.Constant(value, node.Type) : null));
    }

    private TranslatedFilter On(Expression property, Func<QueryMember, TranslatedFilter> translate)
    {
        var member = new QueryMember(property, query);
        return member.Placed(translate(member));
    }

    private TranslatedFilter Comparison(BinaryExpression test, bool isWanted)
    {
        var isMirrored = query.UsesDocument(test.Right);
        var property = isMirrored ? test.Right : test.Left;
        var other = isMirrored ? test.Left : test.Right;
        if (query.UsesDocument(other) || !query.IsProperty(property))
            return query.Operands.Compare(test, isWanted);
        var value = Expression.Constant(ValueOf(other), other.Type);
        return On(property, member =>
        {
            var comparison = isMirrored
                ? new QueryComparison(member, Mirrored(test.NodeType)!.Value, value.Value, test.Update(value, null, property))
                : new QueryComparison(member, test.NodeType, value.Value, test.Update(property, null, value));
            return isWanted ? comparison.Translate() : comparison.Translate().Negated();
        });
    }

    private static ExpressionType? Mirrored(ExpressionType comparison) => comparison switch
    {
        ExpressionType.Equal or ExpressionType.NotEqual => comparison,
        ExpressionType.LessThan => ExpressionType.GreaterThan,
        ExpressionType.LessThanOrEqual => ExpressionType.GreaterThanOrEqual,
        ExpressionType.GreaterThan => ExpressionType.LessThan,
        ExpressionType.GreaterThanOrEqual => ExpressionType.LessThanOrEqual,
        _ => null,
    };
}
