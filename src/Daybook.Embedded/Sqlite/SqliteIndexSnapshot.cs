using Daybook.Projections.Queries;

namespace Daybook.Embedded.Sqlite;

/// <summary>Reads indexes and documents in the open transaction of a reading connection.</summary>
internal sealed class SqliteIndexSnapshot<TDocument> : IIndexSnapshot<TDocument>
    where TDocument : class
{
    private readonly SqliteSession _session;
    private readonly SqliteDocuments<TDocument> _documents;
    private readonly SqliteIndex[] _complete;

    internal SqliteIndexSnapshot(SqliteSession session, SqliteDocuments<TDocument> documents)
    {
        (_session, _documents) = (session, documents);
        var live = SqliteIndexCatalog.Live(session, documents.Table);
        var isFull = documents.Indexes.Where(index => live.Contains(index.Name))
            .ToLookup(index => SqliteIndexCatalog.FilledTo(session, index) is null && index.Pending(session, 1).Count == 0);
        IsBehind = isFull[false].Any();
        _complete = [.. isFull[true].Where(index => !index.HasUnusable(session))];
        Complete = [.. _complete.Select(index => index.Definition).OfType<QueryIndex>()];
    }

    public IReadOnlyList<QueryIndex> Complete { get; }

    /// <summary>Whether an index lacks entries.</summary>
    internal bool IsBehind { get; }

    public IEnumerable<KeyValuePair<string, TDocument>> Read(IndexRange range)
    {
        var order = range.IsReversed ? "entry DESC, key DESC" : "entry, key";
        var keys = Bound(_session[$"SELECT key {From(range)} ORDER BY {order}"], range);
        try
        {
            while (keys.Step())
            {
                if (keys.Text(0) is var key && key.StartsWith(range.KeyPrefix ?? "", StringComparison.Ordinal))
                    yield return new(key, _documents.Read(_session, key) ?? throw _documents.Lost(key));
            }
        }
        finally
        {
            keys.Reset();
        }
    }

    public IReadOnlyCollection<string>? KeysFor(QueryPlan plan)
    {
        HashSet<string>? keys = null;
        foreach (var index in _complete)
        {
            foreach (var starts in (index.Definition as TermIndex)?.StartsFor(plan) ?? [])
            {
                var found = starts.SelectMany(start => index.KeysAt(_session, start, QueryIndex.TenantOf(plan.KeyPrefix)));
                keys = [.. keys is null ? found : found.Where(keys.Contains)];
            }
        }
        return keys;
    }

    public IEnumerable<KeyValuePair<string, TDocument>> Read(IEnumerable<string> keys) =>
        keys.Select(key => KeyValuePair.Create(key, _documents.Read(_session, key) ?? throw _documents.Lost(key)));

    public bool HasAtMost(IndexRange range, int count) =>
        Bound(_session[$"SELECT key {From(range)} LIMIT 1 OFFSET ?5"], range).Bind(5, count).Texts().Count == 0;

    public bool HasAtMost(string keyPrefix, int count) =>
        _session[$"SELECT key FROM {_documents.Table} WHERE key >= ?1 ORDER BY key LIMIT 1 OFFSET ?2"].Bind(1, keyPrefix).Bind(2, count)
            .Texts() is not [var key] || !key.StartsWith(keyPrefix, StringComparison.Ordinal);

    private string From(IndexRange range)
    {
        var name = _documents.Indexes.First(index => ReferenceEquals(index.Definition, range.Index)).Name;
        var start = QueryIndex.TenantOf(range.KeyPrefix) is null ? "all WHERE" : "tenant WHERE tenant = ?4 AND";
        return $"FROM {name} INDEXED BY {name}_{start} (entry, key) > (?1, ?2) AND entry < ?3";
    }

    private static SqliteStatement Bound(SqliteStatement statement, IndexRange range)
    {
        statement.BindBlob(1, range.From).Bind(2, range.AfterKey).BindBlob(3, range.To);
        return QueryIndex.TenantOf(range.KeyPrefix) is { } tenant ? statement.Bind(4, tenant) : statement;
    }
}
