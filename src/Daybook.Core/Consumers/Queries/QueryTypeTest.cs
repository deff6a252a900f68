using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>A test with <c>is</c>, or the comparison of <c>as</c> with null. It runs in the process.</summary>
/// <param name="Operand">The document, or a property of it.</param>
/// <param name="Type">The type that is tested for.</param>
/// <param name="IsWanted">False if the test is negated.</param>
internal sealed record QueryTypeTest(Expression Operand, Type Type, bool IsWanted)
{
    /// <summary>Returns null for any other condition.</summary>
    public static QueryTypeTest? Of(Expression condition) => condition switch
    {
        TypeBinaryExpression { NodeType: ExpressionType.TypeIs } test => new(test.Expression, test.TypeOperand, true),
        BinaryExpression { NodeType: ExpressionType.Equal or ExpressionType.NotEqual } test =>
            WithNull(test, test.Left, test.Right) ?? WithNull(test, test.Right, test.Left),
        _ => null,
    };

    public TranslatedFilter Translate(QueryLambda query)
    {
        var member = Operand is ParameterExpression && query.RootAt(Operand)!.IsDocument ? null : new QueryMember(Operand, query);
        if (member is { IsCast: true })
            throw member.Unsupported($"'{Operand}' is a number, whose type is known. Remove the test");
        var declared = new QueryFilter(new QueryProperty(member?.Path ?? [], QueryValueKind.Text),
            IsWanted ? ExpressionType.Equal : ExpressionType.NotEqual, $"is:{Type}");
        var filter = TranslatedFilter.InProcess(
            declared, document => Type.IsInstanceOfType(member is null ? document : member.ValueIn(document)) == IsWanted);
        return member?.Placed(filter) ?? filter;
    }

    /// <summary>An <c>==</c> of the application may treat other values as null too.</summary>
    private static QueryTypeTest? WithNull(BinaryExpression test, Expression side, Expression other) =>
        side is UnaryExpression { NodeType: ExpressionType.TypeAs } cast && other is ConstantExpression { Value: null }
            && (test.Method is null || QueryComparison.TreatsNullPlainly(test.Method))
            ? new(cast.Operand, cast.Type, test.NodeType == ExpressionType.NotEqual)
            : null;
}
