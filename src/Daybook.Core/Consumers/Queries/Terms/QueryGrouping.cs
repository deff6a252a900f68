using System.Linq.Expressions;
using System.Text.Json;
using static Daybook.Projections.Queries.QueryExpressions;

namespace Daybook.Projections.Queries;

/// <summary>Groups the documents of a query, and computes totals. A group's key comes from its first document, as in LINQ.</summary>
internal sealed class QueryGrouping
{
    public const int MaxGroups = 10_000;

    private static readonly EqualityComparer<object?[]> s_sameKey = EqualityComparer<object?[]>.Create(
        (x, y) => x!.SequenceEqual(y!), key => key.Aggregate(0, HashCode.Combine));

    private readonly JsonSerializerOptions _json;
    private readonly Expression? _key;
    private readonly Expression[] _parts = [];
    private readonly QueryOperand[] _keys = [];
    private readonly List<GroupTotal> _totals = [];

    /// <param name="key">Returns a value, or an anonymous object of values. Null makes all documents one group.</param>
    /// <param name="json">How documents are written.</param>
    public QueryGrouping(LambdaExpression? key, JsonSerializerOptions json)
    {
        _json = json;
        if (key is null)
            return;
        var query = new QueryLambda(key, json);
        if (key.Body is MemberInitExpression or NewExpression { Members: null })
            throw query.Unsupported("a key cannot call a constructor. Group by an anonymous object, as in o => new { o.City, o.At.Year }");
        _key = key.Body;
        _parts = key.Body is NewExpression { Members: not null } anonymous ? [.. anonymous.Arguments] : [key.Body];
        _keys = Array.ConvertAll(_parts, part => query.Operands.Of(part) is var operand && operand.Term is null && query.IsProperty(part)
            && operand.Members is [{ Form.IsPlainEnum: true } named] && Plain(part.Type) == named.Form.Type
                ? operand with { Term = named.Term }
                : operand);
    }

    /// <summary>Adds a total to each group.</summary>
    /// <returns>Its index among the values of a group, which start with the key.</returns>
    public int Add(string method, LambdaExpression? value, Type result)
    {
        var query = value is null ? null : new QueryLambda(value, _json);
        if (value is not null && !Plain(value.ReturnType).IsAssignableTo(typeof(IComparable)))
            throw query!.Unsupported($"a {value.ReturnType.Name} has no order. Use one of its properties");
        _totals.Add(new(method, query?.Operands.Of(value!.Body), value?.ReturnType ?? result, result));
        return _totals.Count;
    }

    /// <summary>Adds the totals that a lambda asks of its group, and returns the lambda as a function of a group's values.</summary>
    public Func<object?[], object?> Select(LambdaExpression result)
    {
        var group = result.Parameters[0];
        return Compile(valueAt => Replace(result.Body, node => node switch
        {
            MemberExpression { Member.Name: nameof(IGrouping<,>.Key) } key when key.Expression == group => valueAt(0, node.Type),
            MethodCallExpression { Arguments: [var source, ..] } call when source == group => valueAt(Add(call), node.Type),
            _ => node == group ? throw Unsupported(node) : null,
        }));

        int Add(MethodCallExpression call) => (call.Method.Name, call.Arguments) switch
        {
            _ when call.Method.DeclaringType != typeof(Enumerable) => throw Unsupported(call),
            ("Count" or "LongCount", [_]) => this.Add(nameof(Enumerable.Count), null, call.Type),
            ("Count" or "LongCount", [_, LambdaExpression test]) when !Contains(test, node => node == group) => AddCount(test, call.Type),
            ("Sum" or "Average" or "Min" or "Max", [_, LambdaExpression value]) when !Contains(value, node => node == group) =>
                this.Add(call.Method.Name, value, call.Type),
            _ => throw Unsupported(call),
        };

        ArgumentException Unsupported(Expression node) => new QueryLambda(result, _json).Unsupported(
            $"'{node}' is not supported. A group offers Key, Count with or without a condition, and Sum, Average, Min and Max of a " +
            "value of its documents, as in g.Sum(o => o.IsPaid ? o.Total : 0)");
    }

    /// <summary>The key and the totals of each group. Without a key, there is one group even if no document matches.</summary>
    public async ValueTask<List<object?[]>> RunAsync<TDocument>(PreparedQuery<TDocument> query, CancellationToken cancellationToken)
        where TDocument : class
    {
        var groups = await InSinkAsync(query, cancellationToken).ConfigureAwait(false)
            ?? await InProcessAsync(query, cancellationToken).ConfigureAwait(false);
        if (groups.Count > MaxGroups)
            throw QueryComparison.Invalid($"there are more than {MaxGroups} groups. Add a condition, or keep the totals in a projection");
        if (_key is null && groups.Count == 0)
            groups.Add(([], new (long, object?)[_totals.Count]));
        var keyOf = _key is null ? _ => null
            : Compile(valueAt => Replace(_key, node => Array.IndexOf(_parts, node) is >= 0 and var at ? valueAt(at, node.Type) : null));
        return groups.ConvertAll(object?[] (group) =>
        [
            keyOf([.. group.Key.Select((value, at) => value ?? Missing(_parts[at]))]),
            .. _totals.Select((total, at) => total.Result(group.Totals[at])),
        ]);
    }

    private static object? Missing(Expression part) => CanBeNull(part.Type) ? null : throw new InvalidOperationException(
        $"A document has no value for the key '{part}'. Cast it to {part.Type.Name}? to get a group for null, or add a condition.");

    private int AddCount(LambdaExpression test, Type result)
    {
        var oneOrZero = Expression.Condition(test.Body, Expression.Constant(1), Expression.Constant(0));
        _totals.Add(new(nameof(Enumerable.Sum), new QueryLambda(test, _json).Operands.Of(oneOrZero), typeof(int), result));
        return _totals.Count;
    }

    private object?[] KeyOf(object document) => Array.ConvertAll(_keys, key => key.Read(document));

    private async ValueTask<List<(object?[] Key, (long Count, object? Value)[] Totals)>?> InSinkAsync<TDocument>(
        PreparedQuery<TDocument> query, CancellationToken cancellationToken)
        where TDocument : class
    {
        var stored = _totals.ConvertAll(total => total.Stored);
        if (stored.Contains(null) || Array.Exists(_keys, key => key.Term is null)
            || await query.GroupAsync([.. _keys.Select(key => key.Term!)], [.. stored.SelectMany(parts => parts!)], MaxGroups + 1,
                cancellationToken).ConfigureAwait(false) is not { } rows)
            return null;
        var groups = new List<(object?[] Key, (long, object?)[] Totals)>();
        foreach (var (first, numbers) in rows)
        {
            var next = new Queue<decimal?>(numbers);
            groups.Add((first is null ? [] : KeyOf(first), [.. _totals.Select(total => total.Take(next))]));
        }
        // PostgreSQL compares U+0000 as U+0001, and so may have merged two groups.
        return groups.Exists(group => group.Key.OfType<string>().Any(text => text.AsSpan().ContainsAny('\0', '\u0001'))) ? null : groups;
    }

    private async ValueTask<List<(object?[] Key, (long Count, object? Value)[] Totals)>> InProcessAsync<TDocument>(
        PreparedQuery<TDocument> query, CancellationToken cancellationToken)
        where TDocument : class
    {
        var groups = new OrderedDictionary<object?[], (long, object?)[]>(s_sameKey);
        await foreach (var document in (await query.DocumentsAsync(cancellationToken).ConfigureAwait(false)).ConfigureAwait(false))
        {
            var key = KeyOf(document);
            if (!groups.TryGetValue(key, out var totals))
                groups.Add(key, totals = new (long, object?)[_totals.Count]);
            if (groups.Count > MaxGroups)
                break;
            for (var i = 0; i < totals.Length; i++)
                totals[i] = _totals[i].Add(totals[i], document);
        }
        return [.. groups.Select(group => (group.Key, group.Value))];
    }
}
