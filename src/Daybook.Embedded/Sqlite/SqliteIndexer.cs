using System.Text.Json;
using Daybook.Jobs;

namespace Daybook.Embedded.Sqlite;

/// <summary>Makes the indexes of a table match the declared ones. It works in short transactions, between those of projections.</summary>
internal sealed class SqliteIndexer<TDocument>(SqliteDatabase database, SqliteDocuments<TDocument> documents)
    where TDocument : class
{
    private const int RowsPerStep = 500;

    private readonly string _next = $"SELECT key FROM {documents.Table} WHERE key > ?1 ORDER BY key LIMIT {RowsPerStep}";
    private bool _isRunning;

    /// <summary>Retires the indexes that are not declared, and takes the first step, which completes those of a small table.</summary>
    /// <returns>Whether to <see cref="Continue"/> after the commit.</returns>
    internal bool Start(SqliteSession session)
    {
        foreach (var name in SqliteIndexCatalog.Live(session, documents.Table).Except(documents.Indexes.Select(index => index.Name)))
            SqliteIndexCatalog.Retire(session, name);
        return Step(session);
    }

    internal void Continue()
    {
        if (!Interlocked.Exchange(ref _isRunning, true))
            database.Jobs.Start(new("sqlite-index") { Instance = documents.Table.Trim('"') }, StepAsync);
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        var isLeft = await database.Writes.RunAsync(
            scope => SqliteSchema.Has(scope.Session, documents.Table) && Step(scope.Session), cancellationToken).ConfigureAwait(false);
        Volatile.Write(ref _isRunning, isLeft);
        return isLeft ? NextRun.Now : NextRun.Done;
    }

    /// <returns>Whether work is left.</returns>
    private bool Step(SqliteSession session)
    {
        if (SqliteIndexCatalog.Sweep(session, RowsPerStep)) // first, because a retired index may be declared again
            return true;
        var (live, isLeft) = (SqliteIndexCatalog.Live(session, documents.Table), false);
        foreach (var index in documents.Indexes)
        {
            if (!live.Contains(index.Name))
                SqliteIndexCatalog.Add(session, index);
            isLeft |= Fill(session, index);
        }
        return isLeft;
    }

    private bool Fill(SqliteSession session, SqliteIndex index)
    {
        var pending = index.Pending(session, RowsPerStep);
        pending.ForEach(key => Put(session, index, key));
        if (SqliteIndexCatalog.FilledTo(session, index) is not { } filledTo)
            return pending.Count == RowsPerStep;
        var keys = session[_next].Bind(1, filledTo).Texts();
        keys.ForEach(key => Put(session, index, key));
        SqliteIndexCatalog.Advance(session, index, keys.Count == RowsPerStep ? keys[^1] : null);
        return keys.Count == RowsPerStep || pending.Count == RowsPerStep;
    }

    private void Put(SqliteSession session, SqliteIndex index, string key)
    {
        using var json = TryRead(session, key);
        index.Put(session, key, json);
    }

    private JsonDocument? TryRead(SqliteSession session, string key)
    {
        try
        {
            return documents.Read(session, key) is { } document ? documents.JsonOf(document) : null;
        }
        catch (Exception error) when (error is not (Microsoft.Data.Sqlite.SqliteException or OutOfMemoryException))
        {
            return null; // a query that reaches the document reports why
        }
    }
}
