using System.Collections;
using System.Globalization;
using System.Linq.Expressions;
using Daybook.Core.Model;

namespace Daybook.Projections.Queries;

/// <summary>A call of <c>Contains</c> on values. The sink gets one comparison for each, if those agree with the collection.</summary>
/// <param name="Call">The call.</param>
/// <param name="Source">The collection.</param>
/// <param name="Item">What is looked for.</param>
/// <param name="Comparer">The argument that compares, if there is one.</param>
internal sealed record QueryList(MethodCallExpression Call, Expression Source, Expression Item, Expression? Comparer)
{
    private const int MaxValues = 10_000;

    public bool IsSpan => Call.Method.DeclaringType == typeof(MemoryExtensions);

    /// <summary>False for an application's own extension method.</summary>
    public bool IsOfFramework => Call.Object is not null || KnownTypes.IsOfFramework(Call.Method.DeclaringType!);

    /// <summary>Returns null for any other call.</summary>
    public static QueryList? Of(MethodCallExpression call)
    {
        var parts = QueryExpressions.PartsOf(call);
        if (call.Method.Name != nameof(Enumerable.Contains) || parts.Length is not (2 or 3))
            return null;
        // Since C# 14, Contains on an array is a call on a span, which expression trees cannot evaluate.
        var source = call.Method.DeclaringType != typeof(MemoryExtensions) ? parts[0]
            : parts[0] is MethodCallExpression { Method.Name: "op_Implicit", Arguments: [var array] } ? array
            : parts[0] is UnaryExpression { NodeType: ExpressionType.Convert } cast ? cast.Operand : parts[0];
        return source.Type != typeof(string) && source.Type.IsAssignableTo(typeof(IEnumerable))
            ? new(call, source, parts[1], parts.ElementAtOrDefault(2))
            : null;
    }

    /// <param name="member">The member in <see cref="Item"/>.</param>
    /// <param name="source">The value of <see cref="Source"/>.</param>
    /// <param name="comparer">The value of <see cref="Comparer"/>.</param>
    /// <param name="isWanted">False if the call is negated.</param>
    public TranslatedFilter Translate(QueryMember member, object? source, object? comparer, bool isWanted)
    {
        var values = ValuesOf(source);
        var (contains, hasNull) = (Compile(member, source, comparer, values), Array.IndexOf(values, null) >= 0);
        var filter = TranslatedFilter.InProcess(
            new QueryFilter(new QueryProperty(member.Path, member.Form.Kind), isWanted ? ExpressionType.Equal : ExpressionType.NotEqual,
                DeclaredOf(values).Value),
            document => (member.ValueIn(document) is { } value ? contains(value) is true : hasNull) == isWanted);
        var isPlain = comparer is null && (source is null || PlainCollections.UseEquals(source, Item.Type)) && IsOfFramework;
        if (!isPlain || Equalities(member, values) is not { } equal)
            return filter;
        return filter with
        {
            Stored = isWanted
                ? [.. equal.Select(IReadOnlyList<QueryFilter> (each) => [each])]
                : [[.. equal.Select(each => each with { Operator = ExpressionType.NotEqual })]],
            IsExact = true,
        };
    }

    /// <summary>Identifies the values in cursors.</summary>
    public static QueryFilter DeclaredOf(object?[] values)
    {
        var texts = values.Select(value => Convert.ToString(value, CultureInfo.InvariantCulture)).Order(StringComparer.Ordinal);
        return TranslatedFilter.Mark(ExpressionType.Equal) with { Value = $"in:{string.Join('\0', texts)}" };
    }

    public object?[] ValuesOf(object? source)
    {
        if (source is null)
            return IsSpan ? [] : throw QueryComparison.Invalid("the collection of Contains is null. Pass an empty one");
        object?[] values = [.. ((IEnumerable)source).Cast<object?>().Take(MaxValues + 1)];
        return values.Length <= MaxValues
            ? values
            : throw QueryComparison.Invalid($"the collection of Contains has more than {MaxValues} values. Split it");
    }

    private Func<object?, object?> Compile(QueryMember member, object? source, object? comparer, object?[] values)
    {
        Expression[] parts = Comparer is null
            ? [Expression.Constant(source, Source.Type), Item]
            : [Expression.Constant(source, Source.Type), Item, Expression.Constant(comparer, Comparer.Type)];
        if (!IsSpan)
            return member.Compile(Call.Object is null ? Call.Update(null, parts) : Call.Update(parts[0], parts[1..]));
        if (TypeReflection.IsSupported && source is not null)
            return member.Compile(Expression.Call(typeof(Enumerable), Call.Method.Name, Call.Method.GetGenericArguments(), parts));
        if (comparer is not null && source is not null)
            throw member.Unsupported("without reflection, an array cannot be searched with a comparer. Use a HashSet");
        var item = member.Compile(Item);
        return value => Array.IndexOf(values, item(value)) >= 0;
    }

    /// <summary>Returns null unless the stored JSON answers each comparison.</summary>
    private List<QueryFilter>? Equalities(QueryMember member, object?[] values)
    {
        var filters = new List<QueryFilter>();
        foreach (var value in values)
        {
            if ((value is null ? !QueryExpressions.CanBeNull(Item.Type) : !Item.Type.IsInstanceOfType(value)) // it holds other types too
                || Equality(Item, Expression.Constant(value, Item.Type)) is not { } test
                || new QueryComparison(member, ExpressionType.Equal, value, test).Translate()
                    is not { IsExact: true, Stored: [[var filter]] })
                return null;
            filters.Add(filter);
        }
        return [.. filters.DistinctBy(filter => filter.Value)];
    }

    /// <summary>Returns null unless the type has an <c>==</c> that compares values.</summary>
    public static BinaryExpression? Equality(Expression left, Expression right)
    {
        try
        {
            var test = Expression.Equal(left, right);
            return test.Method is not null || left.Type.IsValueType ? test : null;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }
}
