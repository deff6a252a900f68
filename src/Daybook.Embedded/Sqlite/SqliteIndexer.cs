using System.Text.Json;
using Daybook.Scheduling;

namespace Daybook.Embedded.Sqlite;

/// <summary>Makes the indexes of a table match the declared ones. It works in short transactions, between those of projections.</summary>
internal sealed class SqliteIndexer<TDocument>(SqliteDatabase database, SqliteDocuments<TDocument> documents, Scheduler scheduler)
    where TDocument : class
{
    private const int RowsPerStep = 500;

    private readonly string _next = $"SELECT key FROM {documents.Table} WHERE key > ?1 ORDER BY key LIMIT {RowsPerStep}";
    private readonly Lock _mutex = new();

    /// <summary>Completes when the work in the background has stopped.</summary>
    internal Task Running { get; private set; } = Task.CompletedTask;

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
        lock (_mutex)
        {
            if (Running.IsCompleted)
                Running = RunAsync();
        }
    }

    private async Task RunAsync()
    {
        try
        {
            do
                await scheduler.YieldAsync().ConfigureAwait(false);
            while (await database.Writes.RunAsync(scope => Step(scope.Session), CancellationToken.None).ConfigureAwait(false));
        }
        catch (DaybookException)
        {
            // The file is closed, or fails for the projections too, which report it. The next query or start continues.
        }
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
