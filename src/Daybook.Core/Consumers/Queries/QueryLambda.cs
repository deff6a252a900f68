using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Text.Json;

namespace Daybook.Projections.Queries;

/// <summary>A comparison of a query.</summary>
/// <param name="Declared">As it was written. It identifies the query in cursors.</param>
/// <param name="Stored">What the sink checks in the stored JSON.</param>
/// <param name="Test">What is checked on each document in this process; null if the sink's checks suffice.</param>
internal sealed record TranslatedFilter(QueryFilter Declared, IReadOnlyList<QueryFilter> Stored, Func<object, bool>? Test);

/// <summary>A sort key of a query.</summary>
/// <param name="Sort">The key.</param>
/// <param name="Read">Computes its value from a document; null if the stored JSON has it.</param>
internal sealed record TranslatedSort(QuerySort Sort, Func<object, string?>? Read);

/// <summary>Translates a lambda of a query. What it rejects is rejected for every sink.</summary>
internal sealed class QueryLambda(LambdaExpression lambda, JsonSerializerOptions json)
{
    // Expression trees find the operators of decimal by reflection, so a trimmed program must keep them.
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicMethods, typeof(decimal))]
    public TranslatedFilter[] ToFilters() => FiltersOf(lambda.Body);

    public TranslatedSort ToSort(bool isDescending)
    {
        var member = new QueryMember(lambda.Body, lambda, json);
        var form = member.Form;
        if (!form.HasOrder && !form.Type.IsEnum)
            throw member.Unordered();
        QuerySort Sort(QueryValueKind kind) => new(new QueryProperty(member.Path, kind), isDescending);
        var isByName = form.Type.IsEnum && form.Kind == QueryValueKind.Text && !member.IsCast;
        if (member.IsStored && (isByName || (form.KeepsOrder && !form.AllowsNaN && double.IsInfinity(member.ExactBelow))))
            return new(Sort(form.Kind), null);
        if (isByName)
            return new(Sort(form.Kind), document => member.ValueIn(document) is { } value ? QueryValue.TextOf(form.Write(value)) : null);
        var (cast, plain) = (member.Compile(lambda.Body), member.IsCast ? QueryValueKind.Number : PlainText.KindOf(form.Type));
        return new(Sort(plain), document => member.ValueIn(document) is { } value ? PlainText.Of(cast(value)!, plain) : null);
    }

    /// <summary>The error for a mistake in the code, which an HTTP client must neither see nor be blamed for.</summary>
    public static ArgumentException Unsupported(LambdaExpression query, string why) =>
        new($"Documents cannot be queried by '{query}': {why}.");

    private TranslatedFilter[] FiltersOf(Expression condition)
    {
        switch (condition)
        {
            case BinaryExpression { NodeType: ExpressionType.AndAlso } both:
                return [.. FiltersOf(both.Left), .. FiltersOf(both.Right)];
            case BinaryExpression { NodeType: ExpressionType.OrElse } optional when !UsesDocument(optional.Left):
                return ValueOf(optional.Left) is true ? [] : FiltersOf(optional.Right);
            case BinaryExpression test when Mirrored(test.NodeType) is not null && UsesDocument(test.Left) != UsesDocument(test.Right):
                return [Filter(test)];
            case UnaryExpression { NodeType: ExpressionType.Not, Method: null, Operand: MemberExpression negated }:
                return [Flag(negated, false)];
            case MemberExpression flag when UsesDocument(flag):
                return [Flag(flag, true)];
            default:
                throw Unsupported(lambda, $"'{condition}' is not supported. Compare a property with a value, and join comparisons with &&");
        }
    }

    private TranslatedFilter Flag(MemberExpression flag, bool isSet) =>
        flag is { Member.Name: "HasValue", Expression: { } owner } && Nullable.GetUnderlyingType(owner.Type) is not null
            ? Filter(Expression.MakeBinary(
                isSet ? ExpressionType.NotEqual : ExpressionType.Equal, owner, Expression.Constant(null, owner.Type)))
            : Filter(Expression.Equal(flag, Expression.Constant(isSet)));

    private TranslatedFilter Filter(BinaryExpression test)
    {
        var isMirrored = UsesDocument(test.Right);
        var (property, other) = isMirrored ? (test.Right, test.Left) : (test.Left, test.Right);
        var member = new QueryMember(property, lambda, json);
        var value = Expression.Constant(ValueOf(other), other.Type);
        return isMirrored
            ? new QueryComparison(member, Mirrored(test.NodeType)!.Value, value.Value, test.Update(value, null, property)).Translate()
            : new QueryComparison(member, test.NodeType, value.Value, test.Update(property, null, value)).Translate();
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

    private static object? ValueOf(Expression value) => value is ConstantExpression constant
        ? constant.Value
        : Expression.Lambda<Func<object?>>(Expression.Convert(value, typeof(object))).Compile(preferInterpretation: true)();

    private bool UsesDocument(Expression expression)
    {
        var search = new ParameterSearch(lambda.Parameters[0]);
        search.Visit(expression);
        return search.IsFound;
    }

    private sealed class ParameterSearch(ParameterExpression parameter) : ExpressionVisitor
    {
        public bool IsFound { get; private set; }

        protected override Expression VisitParameter(ParameterExpression node)
        {
            IsFound |= node == parameter;
            return node;
        }
    }
}
