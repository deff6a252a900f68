using System.Collections;
using System.Linq.Expressions;
using Daybook.Core.Model;
using static Daybook.Projections.Queries.QueryExpressions;

namespace Daybook.Projections.Queries;

/// <summary>Translates computed values. The process runs each operator or method itself, and gives null where C# would throw for a
/// document's value, such as a missing one, a zero divisor or a text that is too short.</summary>
internal sealed class QueryOperands(QueryLambda query)
{
    private static readonly Type[] s_values =
    [
        typeof(string), typeof(decimal), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan),
        typeof(Guid), typeof(Enum), typeof(Math),
    ];

    /// <summary>Whether a member belongs to a text, time or collection, whose JSON has no properties.</summary>
    public static bool IsComputed(MemberExpression member) => member.Member.DeclaringType is { } type
        && (s_values.Contains(type) || (Plain(type) != type && member.Member.Name == "HasValue")
            || (type.IsAssignableTo(typeof(IEnumerable)) && KnownTypes.IsOfFramework(type)));

    public QueryOperand Of(Expression node) => node switch
    {
        _ when !query.UsesDocument(node) => QueryOperand.Of(ValueOf(node), node.Type),
        MemberExpression { Member.Name: "Value", Expression: { } owner } when Plain(owner.Type) != owner.Type => Of(owner),
        not UnaryExpression when query.IsProperty(node) => QueryOperand.Of(new QueryMember(node, query)),
        _ when QueryConditions.IsCondition(node) && TranslatedFilter.All(query.Conditions.Of(node, isWanted: true)) is var filter =>
            new(document => filter.Test(document), null, filter.Declared, []),
        _ => Computed(node),
    };

    public QueryOperand Computed(Expression node) => query.Collections.Value(node) ?? node switch
    {
        ConditionalExpression choice => Conditional(choice),
        UnaryExpression { Operand: var operand } => Applied(node, operand),
        BinaryExpression { NodeType: not ExpressionType.ArrayIndex, Conversion: null } both => Applied(node, both.Left, both.Right),
        MemberExpression { Expression: { } owner } => Applied(node, owner),
        MethodCallExpression call when IsKnown(call) => Applied(node, PartsOf(call)),
        _ => throw query.Unsupported($"'{node}' is not supported. Use properties, operators, the methods of texts, numbers and times, " +
            "or Contains, Any, All and Count directly on a list, as in o.Lines.Any(line => line.Count > 1). For anything else, add a " +
            "property to the document, which may be computed, and query that"),
    };

    /// <summary>The condition that a bool is true, or that it is not.</summary>
    public static TranslatedFilter IsTrue(QueryOperand flag, bool isWanted)
    {
        var term = flag.Condition ?? (flag.Term is null ? null : TermsOf.IsTrue(flag.Term));
        var filter = new TranslatedFilter(flag.Declared, [[]], document => flag.Read(document) is true, term is not null && flag.IsExact)
        {
            Term = term,
        };
        return flag.Members.Aggregate(isWanted ? filter : filter.Negated(), (limited, member) => member.Limited(limited));
    }

    public TranslatedFilter Compare(BinaryExpression test, bool isWanted)
    {
        if (test.Method is null && !test.Left.Type.IsValueType
            && test is not ({ Left: ConstantExpression { Value: null } } or { Right: ConstantExpression { Value: null } }))
            throw query.Unsupported($"'{test}' compares references, not values. Compare it with null, or use a type that defines ==");
        QueryOperand[] sides = [Of(test.Left), Of(test.Right)];
        var run = Function(test, [test.Left, test.Right]);
        var isEquality = test.NodeType is ExpressionType.Equal or ExpressionType.NotEqual;
        object Read(object document)
        {
            object?[] values = [sides[0].Read(document), sides[1].Read(document)];
            return run(values) ?? (isEquality && values is [null, null] == (test.NodeType == ExpressionType.Equal));
        }
        var result = TermsOf.Comparison(test, sides, QueryOperand.Of(test.NodeType.ToString(), Read, null, sides));
        // The bounds of a range may move between two pages.
        return IsTrue(isEquality ? result : result with { Declared = [.. result.Declared.Select(part => part with { Value = null })] },
            isWanted);
    }

    /// <summary>Runs a node on the values of its parts.</summary>
    /// <param name="node">The operator, member or call.</param>
    /// <param name="parts">The expressions in it that the values replace.</param>
    /// <param name="meansNull">Whether a further kind of error, with these values, gives null.</param>
    public static Func<object?[], object?> Function(Expression node, Expression[] parts, Func<Exception, object?[], bool>? meansNull = null)
    {
        var run = new Lazy<Func<object?[], object?>>(() =>
            Compile(valueAt => Replace(node, each => Array.IndexOf(parts, each) is >= 0 and var at ? valueAt(at, each.Type) : null)));
        var needsFirst = node is UnaryExpression
            || (node is MemberExpression or MethodCallExpression { Object: not null } && !parts[0].Type.IsValueType);
        var isNeeded = parts.Select((part, at) => !CanBeNull(part.Type) || (at == 0 && needsFirst)).ToArray();
        return values =>
        {
            if (values.Where((value, at) => value is null && isNeeded[at]).Any())
                return null;
            var compiled = run.Value;
            try
            {
                return compiled(values);
            }
            catch (Exception error) when (error is ArithmeticException or ArgumentNullException or InvalidCastException
                || meansNull?.Invoke(error, values) == true)
            {
                return null;
            }
        };
    }

    private static bool IsKnown(MethodCallExpression call) => call.Method.DeclaringType is { } type
        && (type.IsPrimitive || s_values.Contains(type) || Plain(type) != type || call.Method.Name is nameof(Equals) or nameof(ToString))
        && !call.Arguments.Any(argument => argument.Type.IsByRefLike);

    private QueryOperand Applied(Expression node, params Expression[] parts)
    {
        var operands = Array.ConvertAll(parts, Of);
        var name = (node as MemberExpression)?.Member.Name ?? (node as MethodCallExpression)?.Method.Name ?? node.NodeType.ToString();
        var run = Function(node, parts, (error, values) => IsCausedByDocument(error, name, parts, values));
        var result = QueryOperand.Of(name, document => run(Array.ConvertAll(operands, operand => operand.Read(document))), null, operands);
        return node is MethodCallExpression call && call.Method.DeclaringType == typeof(string)
            ? TextPatterns.Call(name, operands, result)
            : TermsOf.Value(node, name, operands, result);
    }

    /// <summary>A time beyond the calendar, or a text that is too short or malformed. A mistake in the query itself, such as a negative
    /// position or a bad format, must fail it.</summary>
    private bool IsCausedByDocument(Exception error, string name, Expression[] parts, object?[] values) => error switch
    {
        FormatException => name == nameof(int.Parse),
        ArgumentOutOfRangeException when name.StartsWith("Add", StringComparison.Ordinal) || name == nameof(DateTime.Subtract) => true,
        ArgumentOutOfRangeException or IndexOutOfRangeException =>
            values[0] is string && !parts.Where((part, at) => values[at] is < 0 && !query.UsesDocument(part)).Any(),
        _ => false,
    };

    private QueryOperand Conditional(ConditionalExpression choice)
    {
        if (!query.UsesDocument(choice.Test))
            return Of(ValueOf(choice.Test) is true ? choice.IfTrue : choice.IfFalse);
        QueryOperand[] parts = [Of(choice.Test), Of(choice.IfTrue), Of(choice.IfFalse)];
        return QueryOperand.Of("?", document => parts[parts[0].Read(document) is true ? 1 : 2].Read(document), null, parts) with
        {
            Members = [], // the test may guard a cast
        };
    }
}
