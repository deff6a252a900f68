using System.Text.Json;

namespace Daybook.Projections.Queries;

/// <summary>Runs a query in this process, on the JSON of each document. A result comes from one read. It keeps only one page.</summary>
internal sealed class QueryScan<TDocument>(IReadModel<TDocument> model, JsonSerializerOptions json, QueryPlan plan)
    where TDocument : class
{
    private const int SpareRows = 1000;
    private const int Growth = 8;

    private readonly Predicate<JsonElement> _holds = JsonConditions.Of(plan);

    /// <summary>Conditions on the document itself, in addition to the plan's.</summary>
    public Func<object, bool>[] Tests { get; init; } = [];

    /// <summary>For each sort key, what computes its value; null or missing if the JSON has it.</summary>
    public Func<object, string?>?[] Readers { get; init; } = [];

    /// <summary>The documents to scan, in key order; null to read them from the model.</summary>
    public IEnumerable<KeyValuePair<string, TDocument>>? Candidates { get; init; }

    private bool IsRemote => Candidates is null && model is IRemoteReadModel<TDocument> { IsRemote: true };

    public ValueTask<long> CountAsync(CancellationToken cancellationToken) =>
        DocumentsAsync(cancellationToken).LongCountAsync(cancellationToken);

    /// <summary>The matching documents, in key order.</summary>
    public IAsyncEnumerable<TDocument> DocumentsAsync(CancellationToken cancellationToken) =>
        ReadAsync(plan.KeyPrefix, int.MaxValue, cancellationToken).Where(row => Match(row.Key, row.Value) is not null)
            .Select(row => row.Value);

    /// <summary>In key order, a server is asked for few rows first. If that is not enough the scan starts again with more, because
    /// continuing would mix two moments.</summary>
    public async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync(
        QueryPosition? after, int limit, CancellationToken cancellationToken)
    {
        var isInKeyOrder = plan.Order.Count == 0;
        var from = isInKeyOrder && after is not null && CodePointOrder.Instance.Compare(after.Key, plan.KeyPrefix) > 0
            ? after.Key : plan.KeyPrefix;
        var (start, first) = (after is null ? null : RowOf(after, null), new SortedSet<Row>(Comparer<Row>.Create(Compare)));
        for (var most = isInKeyOrder && IsRemote ? (long)limit + SpareRows : long.MaxValue; ; most *= Growth)
        {
            var read = 0L;
            await foreach (var (key, document) in ReadAsync(from, int.CreateSaturating(most), cancellationToken).ConfigureAwait(false))
            {
                if (Match(key, document) is { } position)
                    Keep(first, RowOf(position, document), start, limit);
                if (isInKeyOrder && first.Count == limit)
                    break;
                read++;
            }
            if (read < most)
                return first.Select(row => (row.Position, row.Document!)).ToList();
            first.Clear();
        }
    }

    /// <summary>The first of some matches that come after a position, in order and each once.</summary>
    public IReadOnlyList<(QueryPosition Position, TDocument Document)> First(
        IEnumerable<(QueryPosition Position, TDocument Document)> matches, QueryPosition? after, int limit)
    {
        var (start, first) = (after is null ? null : RowOf(after, null), new SortedSet<Row>(Comparer<Row>.Create(Compare)));
        foreach (var (position, document) in matches)
            Keep(first, RowOf(position, document), start, limit);
        return [.. first.Select(row => (row.Position, row.Document!))];
    }

    public bool IsAfter(QueryPosition position, QueryPosition? other) =>
        other is null || Compare(RowOf(position, null), RowOf(other, null)) > 0;

    private void Keep(SortedSet<Row> first, Row row, Row? start, int limit)
    {
        if ((start is null || Compare(row, start) > 0) && first.Add(row) && first.Count > limit)
            first.Remove(first.Max!);
    }

    private IAsyncEnumerable<KeyValuePair<string, TDocument>> ReadAsync(string? from, int most, CancellationToken cancellationToken)
    {
        var prefix = plan.KeyPrefix ?? "";
        var documents = Candidates?.ToAsyncEnumerable()
            ?? (model as IRemoteReadModel<TDocument>)?.RangeAsync(prefix, from, descending: false, most, cancellationToken)
            ?? model.QueryAsync(from, cancellationToken: cancellationToken);
        return documents.TakeWhile(row =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            return row.Key.StartsWith(prefix, StringComparison.Ordinal);
        });
    }

    /// <summary>Returns the document's position, or null if it fails a condition.</summary>
    public QueryPosition? Match(string key, TDocument document)
    {
        if (plan.Filters.Count + plan.Choices.Count + plan.Order.Count == 0)
            return Passes(document) ? new QueryPosition(key, []) : null;
        using var written = JsonSerializer.SerializeToDocument(document, json.GetTypeInfo(typeof(TDocument)));
        var root = written.RootElement;
        string? ValueOf(QuerySort sort, int i) =>
            Readers.ElementAtOrDefault(i) is { } read ? read(document) : JsonConditions.TextAt(root, sort.Property);
        return _holds(root) && Passes(document) ? new QueryPosition(key, [.. plan.Order.Select(ValueOf)]) : null;
    }

    private bool Passes(TDocument document) =>
        plan.Conditions.All(condition => condition.Test(document)) && Array.TrueForAll(Tests, test => test(document));

    private Row RowOf(QueryPosition position, TDocument? document) =>
        new(position, [.. plan.Order.Select((sort, i) => JsonConditions.Parse(position.Values[i], sort.Property))], document);

    private int Compare(Row x, Row y)
    {
        for (var i = 0; i < x.Values.Length; i++)
        {
            if (QueryValue.Compare(x.Values[i], y.Values[i]) is var order and not 0)
                return plan.Order[i].IsDescending ? -order : order;
        }
        return CodePointOrder.Instance.Compare(x.Position.Key, y.Position.Key);
    }

    private sealed record Row(QueryPosition Position, QueryValue[] Values, TDocument? Document);
}
