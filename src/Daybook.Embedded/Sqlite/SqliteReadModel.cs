using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Projections.Queries;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Sqlite;

/// <summary>Reads one version of a projection. A query keeps its snapshot, and the log from growing shorter,
/// until it has been enumerated.</summary>
internal sealed class SqliteReadModel<TDocument>(
    SqliteDatabase database, SqliteProjectionWriter<TDocument> writer, JsonSerializerOptions json) : IQueryableReadModel<TDocument>
    where TDocument : class
{
    private readonly string _table = SqliteSchema.TableOf(writer.Projection);
    private readonly string _get = $"SELECT document, checksum FROM {SqliteSchema.TableOf(writer.Projection)} WHERE key = ?1";
    private volatile int _tableExistsIn = -1; // the generation of the file

    public JsonSerializerOptions Json => json;

    public bool SupportsChoices => true;

    public bool SupportsTerms => true;

    /// <summary>What readers see instead of this version; null for nothing.</summary>
    private SqliteReadModel<TDocument>? Lent =>
        writer.Loan?.Lent is SqliteProjectionWriter<TDocument> former ? field ??= new(database, former, json) : null;

    public async ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        (await GetManyAsync([key], cancellationToken).ConfigureAwait(false)).GetValueOrDefault(key);

    public async ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(IReadOnlyCollection<string> keys,
        CancellationToken cancellationToken = default)
    {
        if (Lent is { } lent)
            return await lent.GetManyAsync(keys, cancellationToken).ConfigureAwait(false);
        ArgumentNullException.ThrowIfNull(keys);
        cancellationToken.ThrowIfCancellationRequested();
        await CreateTableAsync(cancellationToken).ConfigureAwait(false);
        var session = Translated(database, static source => source.Rent());
        SqliteStatement? read = null;
        try
        {
            read = session[_get];
            return Read(read, keys);
        }
        catch (SqliteException error)
        {
            throw SqliteErrors.From(error, database.Path);
        }
        finally
        {
            read?.Reset();
            database.Return(session);
        }
    }

    public IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
        (Lent ?? this).ScanAsync(from, descending, limit, cancellationToken);

    private async IAsyncEnumerable<KeyValuePair<string, TDocument>> ScanAsync(
        string? from, bool descending, int limit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        WellFormed.Check(from ?? "", "The first key of a query");
        await CreateTableAsync(cancellationToken).ConfigureAwait(false);
        var session = Translated(database, static source => source.Rent());
        SqliteStatement? read = null;
        try
        {
            read = Translated(session, reader => Prepare(reader, from, descending, limit));
            while (Translated(read, static statement => statement.Step()))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var key = read.Text(0);
                yield return new(key, writer.Documents.Parse(read.Utf8(1), read.Int64(2), key));
            }
        }
        finally
        {
            read?.Reset();
            database.Return(session);
        }
    }

    public ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync(
        QueryPlan plan, QueryPosition? after, int limit, CancellationToken cancellationToken = default) =>
        (Lent ?? this).RunAsync(plan, scan => scan.FindAsync(after, limit, cancellationToken), cancellationToken);

    public ValueTask<long> CountAsync(QueryPlan plan, CancellationToken cancellationToken = default) =>
        (Lent ?? this).RunAsync(plan, scan => scan.CountAsync(cancellationToken), cancellationToken);

    private async ValueTask<T> RunAsync<T>(
        QueryPlan plan, Func<IndexScan<TDocument>, ValueTask<T>> run, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(plan);
        if (writer.Documents.Indexes.Length == 0)
            return await run(new IndexScan<TDocument>(this, null, plan)).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        await CreateTableAsync(cancellationToken).ConfigureAwait(false);
        var session = Translated(database, static source => source.Rent());
        try
        {
            session["BEGIN"].Run();
            var snapshot = new SqliteIndexSnapshot<TDocument>(session, writer.Documents);
            if (snapshot.IsBehind)
                writer.Indexer.Continue();
            return await run(new IndexScan<TDocument>(this, snapshot, plan)).ConfigureAwait(false);
        }
        catch (SqliteException error)
        {
            throw SqliteErrors.From(error, database.Path);
        }
        finally
        {
            session.Rollback();
            database.Return(session);
        }
    }

    private Dictionary<string, TDocument> Read(SqliteStatement read, IReadOnlyCollection<string> keys)
    {
        var found = new Dictionary<string, TDocument>(keys.Count, StringComparer.Ordinal);
        foreach (var key in keys)
        {
            ArgumentNullException.ThrowIfNull(key);
            if (WellFormed.Is(key) && read.Bind(1, key).Step()) // else it would find the key with U+FFFD
                found[key] = writer.Documents.Parse(read.Utf8(0), read.Int64(1), key);
            read.Reset();
        }
        return found;
    }

    private SqliteStatement Prepare(SqliteSession session, string? from, bool descending, int limit)
    {
        var where = from is null ? "" : descending ? "WHERE key <= ?1" : "WHERE key >= ?1";
        var read = session[$"SELECT key, document, checksum FROM {_table} {where} ORDER BY key {(descending ? "DESC" : "ASC")} LIMIT ?2"]
            .Bind(2, Math.Max(0, limit));
        return from is null ? read : read.Bind(1, from);
    }

    /// <summary>Runs a call and translates SQLite's errors; an iterator cannot catch them around its <c>yield</c>.</summary>
    private TResult Translated<T, TResult>(T target, Func<T, TResult> call)
    {
        try
        {
            return call(target);
        }
        catch (SqliteException error)
        {
            throw SqliteErrors.From(error, database.Path);
        }
    }

    private async ValueTask CreateTableAsync(CancellationToken cancellationToken)
    {
        var generation = database.Generation;
        if (database.IsOpen && _tableExistsIn == database.Generation)
            return;
        await writer.CreateTableAsync(cancellationToken).ConfigureAwait(false);
        _tableExistsIn = generation;
    }
}
