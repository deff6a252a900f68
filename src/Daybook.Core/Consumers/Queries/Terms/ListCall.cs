using System.Collections;
using System.Linq.Expressions;
using Daybook.Core.Model;

namespace Daybook.Projections.Queries;

/// <summary>A call of <c>Any</c>, <c>All</c> or <c>Count</c> on a collection, in any of their spellings.</summary>
/// <param name="Method">One of these names.</param>
/// <param name="Source">The collection.</param>
/// <param name="Test">The condition for an element, if there is one.</param>
internal sealed record ListCall(string Method, Expression Source, LambdaExpression? Test)
{
    /// <summary>Returns null for anything else.</summary>
    public static ListCall? Of(Expression node)
    {
        Expression[] parts = node switch
        {
            UnaryExpression { NodeType: ExpressionType.ArrayLength } length => [length.Operand],
            MemberExpression { Expression: { } owner } member when KnownTypes.IsOfFramework(member.Member.DeclaringType!) => [owner],
            MethodCallExpression call when KnownTypes.IsOfFramework(call.Method.DeclaringType!) => QueryExpressions.PartsOf(call),
            _ => [],
        };
        var method = ((node as MethodCallExpression)?.Method.Name ?? (node as MemberExpression)?.Member.Name ?? "Length") switch
        {
            "Any" or "Exists" => nameof(Enumerable.Any),
            "All" or "TrueForAll" => nameof(Enumerable.All),
            "Count" or "LongCount" or "Length" => nameof(Enumerable.Count),
            _ => null,
        };
        return method is not null && parts is [_] or [_, LambdaExpression] && parts[0].Type != typeof(string)
            && parts[0].Type.IsAssignableTo(typeof(IEnumerable))
                ? new(method, parts[0], parts.ElementAtOrDefault(1) as LambdaExpression)
                : null;
    }
}
