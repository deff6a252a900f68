using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Daybook.Projections.Queries;

/// <summary>Runs a query in this process, on the JSON of each document. It reads the documents once, and keeps only one page.</summary>
internal sealed class QueryScan<TDocument>(IReadModel<TDocument> model, JsonSerializerOptions json, QueryPlan plan)
    where TDocument : class
{
    private readonly QueryValue[] _operands = [.. plan.Filters.Select(filter => Parse(filter.Value, filter.Property))];

    /// <summary>Conditions on the document itself, in addition to the plan's.</summary>
    public Func<object, bool>[] Tests { get; init; } = [];

    /// <summary>For each sort key, what computes its value; null or missing if the JSON has it.</summary>
    public Func<object, string?>?[] Readers { get; init; } = [];

    /// <summary>The documents to scan, in key order; null to read them from the model.</summary>
    public IEnumerable<KeyValuePair<string, TDocument>>? Candidates { get; init; }

    public ValueTask<long> CountAsync(CancellationToken cancellationToken) =>
        MatchesAsync(plan.KeyPrefix, cancellationToken).LongCountAsync(cancellationToken);

    public async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync(
        QueryPosition? after, int limit, CancellationToken cancellationToken)
    {
        var isInKeyOrder = plan.Order.Count == 0;
        var from = isInKeyOrder && after is not null && CodePointOrder.Instance.Compare(after.Key, plan.KeyPrefix) > 0
            ? after.Key : plan.KeyPrefix;
        var start = after is null ? null : RowOf(after, null);
        var first = new SortedSet<Row>(Comparer<Row>.Create(Compare));
        await foreach (var (position, document) in MatchesAsync(from, cancellationToken).ConfigureAwait(false))
        {
            var row = RowOf(position, document);
            if (start is not null && Compare(row, start) <= 0)
                continue;
            first.Add(row);
            if (first.Count > limit)
                first.Remove(first.Max!);
            if (isInKeyOrder && first.Count == limit)
                break;
        }
        return first.Select(row => (row.Position, row.Document!)).ToList();
    }

    private async IAsyncEnumerable<(QueryPosition Position, TDocument Document)> MatchesAsync(
        string? from, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var documents = Candidates?.ToAsyncEnumerable() ?? model.QueryAsync(from, cancellationToken: cancellationToken);
        await foreach (var (key, document) in documents.ConfigureAwait(false))
        {
            if (plan.KeyPrefix is { } prefix && !key.StartsWith(prefix, StringComparison.Ordinal))
                yield break;
            if (Match(key, document) is { } position)
                yield return (position, document);
        }
    }

    /// <summary>Returns the document's position, or null if it fails a condition.</summary>
    public QueryPosition? Match(string key, TDocument document)
    {
        if (plan.Filters.Count + plan.Order.Count == 0)
            return Passes(document) ? new QueryPosition(key, []) : null;
        using var written = JsonSerializer.SerializeToDocument(document, json.GetTypeInfo(typeof(TDocument)));
        var root = written.RootElement;
        for (var i = 0; i < _operands.Length; i++)
        {
            var filter = plan.Filters[i];
            if (!Holds(Parse(TextAt(root, filter.Property), filter.Property), filter.Operator, _operands[i]))
                return null;
        }
        string? ValueOf(QuerySort sort, int i) => Readers.ElementAtOrDefault(i) is { } read ? read(document) : TextAt(root, sort.Property);
        return Passes(document) ? new QueryPosition(key, [.. plan.Order.Select(ValueOf)]) : null;
    }

    private bool Passes(TDocument document) => Array.TrueForAll(Tests, test => test(document));

    private Row RowOf(QueryPosition position, TDocument? document) =>
        new(position, [.. plan.Order.Select((sort, i) => Parse(position.Values[i], sort.Property))], document);

    private int Compare(Row x, Row y)
    {
        for (var i = 0; i < x.Values.Length; i++)
        {
            if (QueryValue.Compare(x.Values[i], y.Values[i]) is var order and not 0)
                return plan.Order[i].IsDescending ? -order : order;
        }
        return CodePointOrder.Instance.Compare(x.Position.Key, y.Position.Key);
    }

    private static bool Holds(QueryValue left, ExpressionType comparison, QueryValue right) => comparison switch
    {
        ExpressionType.Equal => left == right,
        ExpressionType.NotEqual => left != right,
        _ when left.IsNull || right.IsNull => false,
        ExpressionType.LessThan => QueryValue.Compare(left, right) < 0,
        ExpressionType.LessThanOrEqual => QueryValue.Compare(left, right) <= 0,
        ExpressionType.GreaterThan => QueryValue.Compare(left, right) > 0,
        _ => QueryValue.Compare(left, right) >= 0,
    };

    private static string? TextAt(JsonElement value, QueryProperty property)
    {
        foreach (var name in property.Path)
        {
            if (value.ValueKind != JsonValueKind.Object || !value.TryGetProperty(name, out var member))
                return null;
            value = member;
        }
        return QueryValue.TextOf(value);
    }

    private static QueryValue Parse(string? text, QueryProperty property) => QueryValue.Parse(text, property.Kind)
        ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"A value of '{string.Join('.', property.Path)}' cannot be compared as a {property.Kind}. Make its JSON converter write " +
            "all values in the same format.");

    private sealed record Row(QueryPosition Position, QueryValue[] Values, TDocument? Document);
}
