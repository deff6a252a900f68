using System.Globalization;
using System.Linq.Expressions;
using Daybook.Core.Model;
using static Daybook.Projections.Queries.QueryExpressions;

namespace Daybook.Projections.Queries;

/// <summary>Gives an operand its term, if a sink's result is known to be that of C#.</summary>
internal static class TermsOf
{
    private static readonly string[] s_dateParts = ["Year", "Month", "Day", "Hour", "Minute", "Second", "DayOfWeek", "DayOfYear", "Date"];

    public static QueryTerm IsTrue(QueryTerm flag) =>
        QueryTerm.Of(ExpressionType.Equal, flag, new QueryTerm.Constant("true", QueryValueKind.Text));

    public static QueryOperand Comparison(BinaryExpression test, QueryOperand[] sides, QueryOperand result)
    {
        if (test.Method is { DeclaringType: { } type } && !KnownTypes.IsOfFramework(type))
            return result;
        if (Array.Exists(sides, side => side.Cased is not null))
        {
            var same = TextPatterns.Call(nameof(Equals), sides, result).Condition;
            var isEqual = same is null || test.NodeType == ExpressionType.Equal;
            return result with { Condition = isEqual ? same : QueryTerm.Of(ExpressionType.Not, same!) };
        }
        if (sides is not [{ Term: { } left }, { Term: { } right }] || !QueryOperand.IsPlain(Plain(test.Left.Type)))
            return result;
        // PostgreSQL compares U+0000 as U+0001, so two stored texts that are equal there may differ.
        var isExact = test.Left.Type != typeof(string) || left is QueryTerm.Constant || right is QueryTerm.Constant;
        return isExact || test.NodeType == ExpressionType.Equal
            ? result with { Condition = QueryTerm.Of(test.NodeType, left, right), IsExact = isExact }
            : result;
    }

    public static QueryOperand Value(Expression node, string name, QueryOperand[] parts, QueryOperand result)
    {
        if (!Array.TrueForAll(parts, part => part.Term is not null))
            return result;
        var terms = Array.ConvertAll(parts, part => part.Term!);
        if (node is MethodCallExpression { Method.Name: nameof(Enum.HasFlag) } && parts[1].Given is Enum flag && FitsLong(flag.GetType()))
            return result with { Condition = QueryTerm.Of(ExpressionType.Equal, QueryTerm.Of(ExpressionType.And, terms), terms[1]) };
        var type = Plain(node.Type);
        return result with
        {
            Term = node switch
            {
                UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } cast => Cast(cast, terms[0]),
                BinaryExpression { NodeType: ExpressionType.Coalesce } both when Plain(both.Left.Type) == type && QueryOperand.IsPlain(type)
                    => QueryTerm.Of(ExpressionType.Coalesce, terms),
                BinaryExpression both when Plain(both.Left.Type) == type && Plain(both.Right.Type) == type =>
                    Arithmetic(both.NodeType, type, terms),
                MemberExpression when terms[0] is QueryTerm.Value time && s_dateParts.Contains(name) => new QueryTerm.DatePart(time, name),
                _ => null,
            },
        };
    }

    private static bool IsInteger(Type type) => Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64;

    private static bool FitsLong(Type type) => Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.Int64;

    private static QueryTerm? Cast(UnaryExpression cast, QueryTerm value)
    {
        var source = Plain(cast.Operand.Type);
        var target = Plain(cast.Type);
        if (cast.Method is null && (source == target || target == typeof(Enum)))
            return value;
        if (!IsInteger(source) || !NumberCasts.IsNumber(target) || target == typeof(char))
            return null;
        return double.IsInfinity(NumberCasts.ExactBelow(source, target)) ? value
            : IsInteger(target) && cast.NodeType == ExpressionType.Convert ? Wrapped(value, target) : null;
    }

    /// <summary>Floating-point numbers and the division of decimals stay in the process, because a server rounds and fails in its own
    /// way.</summary>
    private static QueryTerm? Arithmetic(ExpressionType kind, Type type, QueryTerm[] terms) => kind switch
    {
        ExpressionType.Add or ExpressionType.Subtract or ExpressionType.Multiply =>
            IsInteger(type) ? Wrapped(QueryTerm.Of(kind, terms), type)
            : type == typeof(decimal) ? new QueryTerm.Rounded(QueryTerm.Of(kind, terms)) : null,
        ExpressionType.Divide or ExpressionType.Modulo when IsInteger(type) && terms[1] is QueryTerm.Constant { Text: { } divisor }
            && decimal.Parse(divisor, CultureInfo.InvariantCulture) is not (0 or -1) => QueryTerm.Of(kind, terms),
        ExpressionType.And or ExpressionType.Or when FitsLong(type) => QueryTerm.Of(kind, terms),
        _ => null,
    };

    private static QueryTerm.Wrapped Wrapped(QueryTerm number, Type type)
    {
        var (min, max) = NumberCasts.RangeOf(Type.GetTypeCode(type));
        return new(number, min, max);
    }
}
