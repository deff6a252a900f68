using System.Collections;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using static Daybook.Projections.Queries.QueryExpressions;

namespace Daybook.Projections.Queries;

/// <summary>Translates what reads the lists and dictionaries of a document. One that is null counts as empty.</summary>
internal sealed class QueryCollections(QueryLambda query)
{
    /// <summary>Whether a node is a dictionary's value for a key of the caller.</summary>
    public bool IsEntry(Expression node) => node is MethodCallExpression { Method.Name: "get_Item" } call && IsLookup(call);

    /// <summary>The value that <see cref="IsEntry"/> has found, or that a similar call asks for. It is null without the key.</summary>
    public QueryRoot Entry(Expression node)
    {
        var (dictionary, key, term) = Lookup((MethodCallExpression)node);
        var form = dictionary.Form.Element;
        return new(
            document => dictionary.ValueIn(document) is IDictionary values && values.Contains(key.Given!) ? values[key.Given!] : null,
            form ?? FormOf(node.Type), form is null ? null : term, [.. dictionary.Declared, .. key.Declared]);
    }

    /// <summary>Translates a count, or <c>GetValueOrDefault</c>. Returns null for anything else.</summary>
    public QueryOperand? Value(Expression node)
    {
        if (node is MethodCallExpression { Method.Name: "GetValueOrDefault", Object: null, Arguments: [var source, var key, ..] } call
            && IsLookup(call))
        {
            var root = Entry(call);
            var fallback = call.Arguments.ElementAtOrDefault(2) ?? Expression.Default(call.Type);
            var isPresent = ContainsKey(call);
            var parameter = Expression.Parameter(call.Type, $"{source}[{key}]");
            query.Declare(parameter, root);
            QueryOperand[] parts = [query.Operands.Of(parameter), query.Operands.Of(fallback)];
            // A null that is stored is not replaced.
            var term = parts is [{ Term: { } stored }, { Term: { } other }] && (!CanBeNull(call.Type) || call.Arguments.Count == 2)
                ? QueryTerm.Of(ExpressionType.Coalesce, stored, other)
                : null;
            return QueryOperand.Of("??", document => parts[isPresent.Read(document) is true ? 0 : 1].Read(document), term, parts);
        }
        if (ListCall.Of(node) is not { Method: nameof(Enumerable.Count) } count)
            return null;
        var each = Each(count.Source, count.Test?.Parameters[0], count.Test?.Body, isWanted: true);
        var isLong = node.Type == typeof(long);
        return each.Operand("count", matches => isLong ? matches.LongCount() : (object)matches.Count(),
            each is { List: { } list, Filter.IsExact: true } ? new QueryTerm.Count(list, each.Element, each.Filter.AsTerm()) : null);
    }

    /// <summary>Translates <c>Any</c>, <c>All</c>, <c>Contains</c> or <c>ContainsKey</c>. Returns null for any other call.</summary>
    public QueryOperand? Condition(MethodCallExpression call)
    {
        if (call.Method.Name == nameof(IDictionary<,>.ContainsKey) && IsLookup(call))
            return ContainsKey(call);
        if (QueryList.Of(call) is { } list)
            return Contains(list);
        if (ListCall.Of(call) is not { } test)
            return null;
        var isAny = test.Method == nameof(Enumerable.Any);
        var each = Each(test.Source, test.Test?.Parameters[0], test.Test?.Body, isAny);
        var found = each.Found();
        return each.Operand(test.Method, matches => matches.Any() == isAny, null) with
        {
            Condition = isAny ? found : found is not null && each.Filter.IsExact ? QueryTerm.Of(ExpressionType.Not, found) : null,
            IsExact = each.Filter.IsExact,
        };
    }

    private bool IsLookup(MethodCallExpression call) => PartsOf(call) is [var source, var key, ..] && query.IsProperty(source)
        && !query.UsesDocument(key) && query.Json.TryGetTypeInfo(Uncast(source).Type, out var info)
        && info.Kind == JsonTypeInfoKind.Dictionary && (info.Type.IsInterface || info.Type.IsAssignableTo(typeof(IDictionary)));

    private static Expression Uncast(Expression source) =>
        source is UnaryExpression { NodeType: ExpressionType.Convert, Method: null, Type.IsInterface: true } cast ? cast.Operand : source;

    private (QueryMember Dictionary, QueryOperand Key, QueryTerm.Entry? Term) Lookup(MethodCallExpression call)
    {
        var parts = PartsOf(call);
        var dictionary = new QueryMember(parts[0], query);
        var key = query.Operands.Of(parts[1]);
        if (key.Given is null)
            throw QueryComparison.Invalid("the key of a dictionary is null. Pass a key");
        var isStored = key is { Given: string, Term: not null } && dictionary.Form.HasPlainKeys && dictionary.UsesEquals(typeof(string));
        return (dictionary, key, isStored && dictionary.Term is { } stored ? new(stored, (string)key.Given) : null);
    }

    private QueryOperand ContainsKey(MethodCallExpression call)
    {
        var (dictionary, key, term) = Lookup(call);
        return QueryOperand.Of("key", document => dictionary.ValueIn(document) is IDictionary values && values.Contains(key.Given!),
            null, QueryOperand.Of(dictionary), key) with { Condition = term is null ? null : new QueryTerm.Exists(term) };
    }

    /// <summary>The process asks the collection itself, which may have a comparer. A sink gets <c>Any(e => e == item)</c>.</summary>
    private QueryOperand Contains(QueryList list)
    {
        Expression[] nodes = list.Comparer is null ? [list.Source, list.Item] : [list.Source, list.Item, list.Comparer];
        var parts = Array.ConvertAll(nodes, query.Operands.Of);
        var run = list.IsSpan ? SearchSpan : QueryOperands.Function(list.Call, nodes);
        var result = QueryOperand.Of("contains", document => run(Array.ConvertAll(parts, part => part.Read(document))), null, parts);
        if (!query.UsesDocument(list.Source))
            return result with { Declared = [.. result.Declared, QueryList.DeclaredOf(list.ValuesOf(parts[0].Given))] };
        var item = query.UsesDocument(list.Item) ? list.Item : Expression.Constant(parts[1].Given, list.Item.Type);
        var element = Expression.Parameter(item.Type, "element");
        if (!query.IsProperty(list.Source) || !list.IsOfFramework || list.Comparer is not (null or ConstantExpression { Value: null })
            || new QueryMember(list.Source, query) is not { Form.Element.IsSingleValue: true } member || !member.UsesEquals(item.Type)
            || QueryList.Equality(element, item) is not { } same)
            return result;
        var each = Each(list.Source, element, same, isWanted: true);
        return each.Filter.IsExact ? result with { Condition = each.Found() } : result;
    }

    private static object? SearchSpan(object?[] values) => (values[0] as IEnumerable)?.Cast<object?>()
        .Any(each => (values.ElementAtOrDefault(2) as IEqualityComparer)?.Equals(each, values[1]) ?? Equals(each, values[1]));

    private Elements Each(Expression source, ParameterExpression? parameter, Expression? test, bool isWanted)
    {
        var member = query.IsProperty(source) ? new QueryMember(source, query) : null;
        var form = member?.Form is { IsList: true } written ? written.Element : null;
        var stored = form is not null && (parameter is null || Plain(parameter.Type) == form.Type) ? member!.Term : null;
        var current = new StrongBox<object?>();
        var element = query.NewElement();
        if (parameter is not null)
        {
            query.Declare(parameter,
                new(_ => current.Value, stored is null ? FormOf(parameter.Type) : form, stored is null ? null : element, []));
        }
        var filters = test is null ? [] : query.Conditions.Of(test, isWanted: true);
        var all = TranslatedFilter.All(filters);
        return new(member is null ? query.Operands.Of(source) : QueryOperand.Of(member), stored, element, current,
            isWanted ? all : all.Negated(), isWanted ? filters : []);
    }

    private PropertyForm FormOf(Type type) => query.Json.TryGetTypeInfo(type, out var info)
        ? PropertyForm.Of(info)
        : throw query.Unsupported($"the JSON options do not know {type.Name}. Add it to their context");

    /// <summary>A loop over a list.</summary>
    /// <param name="Source">The list.</param>
    /// <param name="List">Its JSON; null unless that is known to be an array of the elements.</param>
    /// <param name="Element">Stands for the element in terms.</param>
    /// <param name="Current">Holds the element while the filter tests it.</param>
    /// <param name="Filter">What is looked for.</param>
    /// <param name="Parts">Conditions that the filter implies.</param>
    private sealed record Elements(QueryOperand Source, QueryTerm.Value? List, QueryTerm.Element Element, StrongBox<object?> Current,
        TranslatedFilter Filter, TranslatedFilter[] Parts)
    {
        public QueryOperand Operand(string name, Func<IEnumerable<object?>, object> result, QueryTerm? term) =>
            QueryOperand.Of(name, document => result(Matches(document)), term, Source, new(_ => null, null, Filter.Declared, []));

        /// <summary>Holds at least if an element matches. A comparison with given values comes first, for an index.</summary>
        public QueryTerm? Found()
        {
            if (List is null)
                return null;
            var any = new QueryTerm.Any(List, Element, Filter.AsTerm());
            if (Array.Find(Parts, part => part.IsLookup && part.Term is QueryTerm.Filters { Owner: var owner } && Element.Equals(owner))
                is not { Term: QueryTerm.Filters { Choice.Alternatives: var values } })
                return any;
            var has = new QueryTerm.Has(List, values[0][0].Property, [.. values.Select(value => value[0].Value!)]);
            return Parts.Length == 1 ? has : QueryTerm.Of(ExpressionType.AndAlso, has, any);
        }

        private IEnumerable<object?> Matches(object document) => ((IEnumerable?)Source.Read(document))?.Cast<object?>().Where(each =>
        {
            Current.Value = each;
            return Filter.Test(document);
        }) ?? [];
    }
}
