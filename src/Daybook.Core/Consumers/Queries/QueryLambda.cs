using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Text.Json;

namespace Daybook.Projections.Queries;

/// <summary>A sort key of a query.</summary>
/// <param name="Sort">The key.</param>
/// <param name="Read">Computes its value from a document; null if the stored JSON has it.</param>
internal sealed record TranslatedSort(QuerySort Sort, Func<object, string?>? Read);

/// <summary>The number that a query adds up.</summary>
/// <param name="Stored">The property; null unless the stored JSON has exactly that number.</param>
/// <param name="Read">Computes the number from a document.</param>
internal sealed record TranslatedSum(QueryProperty? Stored, Func<object, object?> Read);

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

    public TranslatedSum ToSum()
    {
        var member = new QueryMember(lambda.Body, lambda, json);
        var isStored = member.IsStored && member.Form is { IsBuiltIn: true, Kind: QueryValueKind.Number }
            && double.IsInfinity(member.ExactBelow);
        var cast = member.Compile(lambda.Body);
        return new(isStored ? new QueryProperty(member.Path, QueryValueKind.Number) : null,
            document => member.ValueIn(document) is { } value ? cast(value) : null);
    }

    /// <summary>Returns null for a member whose queries run in the process.</summary>
    /// <param name="unproved">Receives the lambda if that is because its getter may depend on more than the document.</param>
    public QueryProperty? ToIndexed(ICollection<string> unproved)
    {
        var member = new QueryMember(lambda.Body, lambda, json);
        if (!member.Form.IsSingleValue)
            throw member.Unsupported($"a {member.Form.Type.Name} is not a single JSON value. Index one of its properties");
        if (member.IsOfDerivedType)
            return null;
        if (member.IsStored)
            return new QueryProperty(member.Path, member.Form.IndexKind);
        if (!member.IsWritten)
            throw member.Unsupported("the stored JSON does not always hold its value. Store it in a plain property, and index that");
        unproved.Add(lambda.ToString());
        return null;
    }

    /// <summary>The error for a mistake in the code, which an HTTP client must neither see nor be blamed for.</summary>
    public static ArgumentException Unsupported(LambdaExpression query, string why) =>
        new($"Documents cannot be queried by '{query}': {why}.");

    private TranslatedFilter[] FiltersOf(Expression condition)
    {
        switch (condition)
        {
            case var constant when !UsesDocument(constant):
                return ValueOf(constant) is true ? [] : [TranslatedFilter.Never];
            case var test when QueryTypeTest.Of(test) is { } typeTest:
                return [typeTest.Translate(lambda, json)];
            case BinaryExpression { NodeType: ExpressionType.AndAlso } both:
                var first = FiltersOf(both.Left);
                return IsNever(first) ? first : [.. first, .. FiltersOf(both.Right)];
            case BinaryExpression { NodeType: ExpressionType.OrElse } either:
                return Either(either);
            case MethodCallExpression call when Call(call, isWanted: true) is { } filter:
                return [filter];
            case UnaryExpression { NodeType: ExpressionType.Not, Method: null, Operand: MethodCallExpression call }
                when Call(call, isWanted: false) is { } filter:
                return [filter];
            case BinaryExpression test when Mirrored(test.NodeType) is not null && UsesDocument(test.Left) != UsesDocument(test.Right):
                return [Filter(test)];
            case UnaryExpression { NodeType: ExpressionType.Not, Method: null, Operand: MemberExpression negated }:
                return [Flag(negated, false)];
            case MemberExpression flag:
                return [Flag(flag, true)];
            default:
                throw Unsupported(lambda, $"'{condition}' is not supported. Compare a property with a value, call StartsWith on it, " +
                    "or look for it in a list of your own, as in ids.Contains(d.Id). Join conditions with && and ||");
        }
    }

    /// <summary>As in C#, the right side is not evaluated if the left one decides: <c>range == null || o.Price > range.Min</c>.</summary>
    private TranslatedFilter[] Either(BinaryExpression either)
    {
        var left = FiltersOf(either.Left);
        var right = left.Length == 0 ? left : FiltersOf(either.Right);
        return IsNever(left) || right.Length == 0 ? right : IsNever(right) ? left : [TranslatedFilter.Either(left, right)];
    }

    private static bool IsNever(TranslatedFilter[] filters) => Array.Exists(filters, each => ReferenceEquals(each, TranslatedFilter.Never));

    private TranslatedFilter? Call(MethodCallExpression call, bool isWanted)
    {
        if (call is { Method.Name: nameof(string.StartsWith), Object: { } text } && text.Type == typeof(string)
            && !call.Arguments.Any(UsesDocument))
        {
            var known = call.Update(text, [.. call.Arguments.Select(argument => Expression.Constant(ValueOf(argument), argument.Type))]);
            return On(text, member => QueryStart.Translate(member, known, isWanted));
        }
        if (QueryList.Of(call) is not { } list || UsesDocument(list.Source) || (list.Comparer is not null && UsesDocument(list.Comparer)))
            return null;
        var comparer = list.Comparer is null ? null : ValueOf(list.Comparer);
        return On(list.Item, member => list.Translate(member, ValueOf(list.Source), comparer, isWanted));
    }

    private TranslatedFilter On(Expression property, Func<QueryMember, TranslatedFilter> translate)
    {
        var member = new QueryMember(property, lambda, json);
        return member.Limited(translate(member));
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
        var value = Expression.Constant(ValueOf(other), other.Type);
        return On(property, member => isMirrored
            ? new QueryComparison(member, Mirrored(test.NodeType)!.Value, value.Value, test.Update(value, null, property)).Translate()
            : new QueryComparison(member, test.NodeType, value.Value, test.Update(property, null, value)).Translate());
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

    /// <summary>The interpreter cannot handle spans, which the compiler uses for <c>Contains</c> on an array.</summary>
    private static object? ValueOf(Expression value) => value is ConstantExpression constant
        ? constant.Value
        : Expression.Lambda<Func<object?>>(Expression.Convert(value, typeof(object)))
            .Compile(preferInterpretation: !NodeSearch.Finds(value, node => node.Type.IsByRefLike))();

    private bool UsesDocument(Expression expression) => NodeSearch.Finds(expression, node => node == lambda.Parameters[0]);

    private sealed class NodeSearch(Predicate<Expression> isWanted) : ExpressionVisitor
    {
        private bool _isFound;

        public static bool Finds(Expression root, Predicate<Expression> isWanted)
        {
            var search = new NodeSearch(isWanted);
            search.Visit(root);
            return search._isFound;
        }

        [return: NotNullIfNotNull(nameof(node))]
        public override Expression? Visit(Expression? node)
        {
            _isFound |= node is not null && isWanted(node);
            return _isFound ? node : base.Visit(node);
        }
    }
}
