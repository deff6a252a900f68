using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;

namespace Daybook.Projections.Queries;

/// <summary>Searches, rewrites and runs expression trees.</summary>
internal static class QueryExpressions
{
    public static Type Plain(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    public static bool CanBeNull(Type type) => !type.IsValueType || Plain(type) != type;

    /// <summary>The receiver of a call, if it has one, and its arguments.</summary>
    public static Expression[] PartsOf(MethodCallExpression call) =>
        call.Object is { } owner ? [owner, .. call.Arguments] : [.. call.Arguments];

    public static object? ValueOf(Expression value) => value switch
    {
        ConstantExpression constant => constant.Value,
        MemberExpression { Member: FieldInfo local, Expression: ConstantExpression { Value: { } closure } } => local.GetValue(closure),
        _ => Compile(_ => value)([]),
    };

    /// <summary>Makes a function of some values.</summary>
    /// <param name="body">Builds the result. Its argument gives the value that has an index, as a type.</param>
    public static Func<object?[], object?> Compile(Func<Func<int, Type, Expression>, Expression> body)
    {
        var values = Expression.Parameter(typeof(object[]));
        var result = body((index, type) => Expression.Convert(Expression.ArrayIndex(values, Expression.Constant(index)), type));
        // The interpreter cannot handle spans, which the compiler uses for Contains on an array.
        return Expression.Lambda<Func<object?[], object?>>(Expression.Convert(result, typeof(object)), values)
            .Compile(preferInterpretation: !Contains(result, node => node.Type.IsByRefLike));
    }

    public static bool Contains(Expression root, Predicate<Expression> isWanted)
    {
        var isFound = false;
        Replace(root, node => (isFound |= isWanted(node)) ? node : null);
        return isFound;
    }

    /// <param name="root">The tree.</param>
    /// <param name="replacement">Returns null to look inside a node instead.</param>
    public static Expression Replace(Expression root, Func<Expression, Expression?> replacement) => new Rewriter(replacement).Visit(root);

    private sealed class Rewriter(Func<Expression, Expression?> replacement) : ExpressionVisitor
    {
        [return: NotNullIfNotNull(nameof(node))]
        public override Expression? Visit(Expression? node) => node is null ? null : replacement(node) ?? base.Visit(node);
    }
}
