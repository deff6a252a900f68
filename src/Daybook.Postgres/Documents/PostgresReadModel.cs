using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Daybook.Projections;
using Daybook.Projections.Queries;
using Npgsql;

namespace Daybook.Postgres.Documents;

/// <summary>Reads the current build of one version of a document projection. A query is one statement, and so sees one moment.</summary>
internal sealed class PostgresReadModel<TDocument>(PostgresDatabase database, DocumentTarget<TDocument> target)
    : IQueryableReadModel<TDocument>, IRemoteReadModel<TDocument>, IGatedReadModel
    where TDocument : class
{
    /// <summary>The most documents that an enumeration reads before it returns the first.</summary>
    internal const int MostBuffered = 100;

    private readonly ReadyIndexes _ready = new(target.View, target.Indexes);
    private readonly PositionCheck _check = new(database.Schema, target.Build.Projection);
    private IReadOnlyList<SqlCondition> _conditions = [];
    private volatile bool _hasRead;

    public bool SupportsChoices => true;

    public bool SupportsTerms => true;

    /// <summary>How documents are serialized.</summary>
    public JsonSerializerOptions Json => target.Json;

    public IReadGate? Gate { get; set; }

    /// <summary>The view that documents are selected from.</summary>
    internal string Source => target.View;

    private PreviousDocuments<TDocument> Previous => field ??= new(database, target, Stale);

    private KeyReads<TDocument> Keys => field ??= new(database, this);

    private bool IsStale { get; init; }

    /// <summary>Also reads the catalog for this one, which needs no wait for the projection.</summary>
    private PostgresReadModel<TDocument> Stale => IsStale ? this : field ??= new(database, target) { Gate = Gate, IsStale = true };

    public IReadModel<TDocument> AllowStale() => Stale;

    public async ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (StorableText.Problem(key) is not null)
            return null; // no document has such a key
        var needed = await PassAsync(reads: 0, cancellationToken).ConfigureAwait(false);
        return await Keys.ReadAsync(key, needed, cancellationToken).ConfigureAwait(false) is { } stored ? target.Parse(stored, key) : null;
    }

    public async ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(IReadOnlyCollection<string> keys,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(keys);
        string[] storable = [.. keys.Where(key => StorableText.Problem(key) is null)];
        var found = new Dictionary<string, TDocument>(StringComparer.Ordinal);
        await foreach (var (key, document) in ReadAsync(command => Keys.Fill(command, storable), cancellationToken).ConfigureAwait(false))
            found.Add(key, document);
        return found;
    }

    public IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
        RangeAsync("", from, descending, limit, cancellationToken);

    public IAsyncEnumerable<KeyValuePair<string, TDocument>> RangeAsync(
        string prefix, string? from, bool descending, int limit, CancellationToken cancellationToken) =>
        from is null || StorableText.Problem(from) is not { } problem
            ? EnumerateAsync(most => command => Fill(command, prefix, from, descending, most), limit, cancellationToken)
            : throw new DaybookException(ErrorCode.InvalidArgument, $"The key to read from {problem}, which no key can.");

    public async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync(
        QueryPlan plan, QueryPosition? after, int limit, CancellationToken cancellationToken = default)
    {
        if (await MustScanAsync(plan, cancellationToken).ConfigureAwait(false))
            return await new IndexScan<TDocument>(this, null, plan).FindAsync(after, limit, cancellationToken).ConfigureAwait(false);
        var statement = await StatementAsync(plan, cancellationToken).ConfigureAwait(false);
        return await ReadAsync(command => statement(command).Find(after, limit), row => RowOf(row, plan), cancellationToken)
            .ToListAsync(cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>?> FindAtAsync(
        QueryPlan plan, long offset, int limit, CancellationToken cancellationToken = default)
    {
        if (await MustScanAsync(plan, cancellationToken).ConfigureAwait(false))
            return null;
        var statement = await StatementAsync(plan, cancellationToken).ConfigureAwait(false);
        return await ReadAsync(command => statement(command).Find(null, limit, offset), row => RowOf(row, plan), cancellationToken)
            .ToListAsync(cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<long> CountAsync(QueryPlan plan, CancellationToken cancellationToken = default)
    {
        if (await MustScanAsync(plan, cancellationToken).ConfigureAwait(false))
            return await new IndexScan<TDocument>(this, null, plan).CountAsync(cancellationToken).ConfigureAwait(false);
        var statement = await StatementAsync(plan, cancellationToken).ConfigureAwait(false);
        return await ReadAsync(command => statement(command).Count(), static row => row.GetInt64(0), cancellationToken)
            .FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<IReadOnlyList<(TDocument? First, IReadOnlyList<decimal?> Totals)>?> GroupAsync(QueryPlan plan,
        IReadOnlyList<QueryTerm> keys, IReadOnlyList<QueryTotal> totals, int limit, CancellationToken cancellationToken = default)
    {
        if (await MustScanAsync(plan, cancellationToken).ConfigureAwait(false))
            return null;
        var statement = await StatementAsync(plan, cancellationToken).ConfigureAwait(false);
        var groups = await ReadAsync(command => statement(command).Group(keys, totals, limit),
                row => (Value: keys.Count == 0 ? null : PairOf(row).Value, Totals: PlanStatement.TotalsOf(row, totals)), cancellationToken)
            .ToListAsync(cancellationToken).ConfigureAwait(false);
        return groups.Exists(group => group.Totals is null) ? null : [.. groups.Select(group => (group.Value, group.Totals!))];
    }

    /// <summary>The documents that meet some conditions, for plans and ranges. Reading by key ignores the conditions.</summary>
    internal PostgresReadModel<TDocument> Where(IReadOnlyList<SqlCondition> conditions)
    {
        if (conditions.Count == 0)
            return this;
        _ = Previous; // so that the copy shares what it knows
        var copy = (PostgresReadModel<TDocument>)MemberwiseClone();
        copy._conditions = conditions;
        return copy;
    }

    /// <summary>Whether SQL may not give the result of C#. Patterns and words need the server to know every character.</summary>
    internal async ValueTask<bool> MustScanAsync(QueryPlan plan, CancellationToken cancellationToken)
    {
        if (plan.Conditions.Count > 0 && database.Encoding.Name is null) // a connection tells
            await GetManyAsync([], cancellationToken).ConfigureAwait(false);
        return (plan.Conditions.Count > 0 && !database.Encoding.IsUtf8)
            || await Previous.MayBeShownAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Prepares to write a plan for the indexes that exist.</summary>
    internal async ValueTask<Func<NpgsqlCommand, PlanStatement>> StatementAsync(QueryPlan plan, CancellationToken cancellationToken)
    {
        var indexes = _ready.Known ?? _ready.Found(await Stale.ReadAsync(_ready.Fill, row => row.GetString(0), cancellationToken)
            .ToListAsync(cancellationToken).ConfigureAwait(false));
        return command => new PlanStatement(command, From(command), plan) { Indexes = indexes };
    }

    /// <summary>Runs a command that selects keys and documents.</summary>
    internal IAsyncEnumerable<KeyValuePair<string, TDocument>> ReadAsync(
        Action<NpgsqlCommand> fill, CancellationToken cancellationToken = default) => ReadAsync(fill, PairOf, cancellationToken);

    internal IAsyncEnumerable<TRow> ReadAsync<TRow>(
        Action<NpgsqlCommand> fill, Func<NpgsqlDataReader, TRow> read, CancellationToken cancellationToken) =>
        ReadAsync(fill, read, passed: null, cancellationToken);

    /// <param name="fill">Writes the statement.</param>
    /// <param name="read">Converts a row.</param>
    /// <param name="passed">The checkpoints to require, if the caller has already passed the gate.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    internal async IAsyncEnumerable<TRow> ReadAsync<TRow>(Action<NpgsqlCommand> fill, Func<NpgsqlDataReader, TRow> read,
        JournalOffset[]? passed, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var guard = new GuardedToken(cancellationToken);
        for (var reads = 0; ; reads++)
        {
            var needed = reads == 0 && passed is not null ? passed : await PassAsync(reads, cancellationToken).ConfigureAwait(false);
            await using var connection = await ConnectAsync(guard).ConfigureAwait(false);
            await using var command = connection.CreateCommand();
            fill(command);
            var isChecked = _check.TryAdd(command, needed);
            if (await ExecuteAsync(command, guard).ConfigureAwait(false) is not { } reader)
            {
                if (isChecked)
                    continue; // the projection has written, so the server has lost its table
                yield break;
            }
            try
            {
                var hasRow = await NextAsync(reader, guard).ConfigureAwait(false);
                if (isChecked && PositionCheck.HasFailed(reader))
                    continue;
                for (; hasRow && !reader.IsDBNull(0); hasRow = await NextAsync(reader, guard).ConfigureAwait(false))
                    yield return read(reader);
                yield break;
            }
            finally
            {
                await CloseAsync(reader).ConfigureAwait(false);
            }
        }
    }

    /// <inheritdoc cref="IReadGate.PassAsync"/>
    private async ValueTask<JournalOffset[]> PassAsync(int reads, CancellationToken cancellationToken)
    {
        if (Gate is null)
            return [];
        if (!IsStale)
            return await Gate.PassAsync(reads, cancellationToken).ConfigureAwait(false);
        await Gate.PassStaleAsync(cancellationToken).ConfigureAwait(false);
        return [];
    }

    /// <summary>The caller may run other queries while it enumerates, so enumerations must never hold all connections. A short result is
    /// buffered. A longer one is read again, by one statement, when the pool has room for an open query.</summary>
    private async IAsyncEnumerable<KeyValuePair<string, TDocument>> EnumerateAsync(
        Func<int, Action<NpgsqlCommand>> upTo, int limit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var first = await ReadAsync(
                upTo(Math.Min(limit, MostBuffered + 1)), row => (row.GetString(0), row.GetFieldValue<byte[]>(1)), cancellationToken)
            .ToListAsync(cancellationToken).ConfigureAwait(false);
        if (first.Count <= MostBuffered || first.Count == limit)
        {
            foreach (var (key, document) in first)
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return new(key, target.Parse(document, key));
            }
            yield break;
        }
        first.Clear();
        await AwaitRoomAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await foreach (var pair in ReadAsync(upTo(limit), cancellationToken).ConfigureAwait(false))
                yield return pair;
        }
        finally
        {
            database.Pool.Budget.Leave(ConnectionUse.Enumeration, target.Build.Projection.Name);
        }
    }

    private async ValueTask AwaitRoomAsync(CancellationToken cancellationToken)
    {
        try
        {
            await database.Pool.EnterAsync(ConnectionUse.Enumeration, target.Build.Projection.Name, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (PoolBusyException error)
        {
            throw database.Meaning(error);
        }
    }

    private KeyValuePair<string, TDocument> PairOf(NpgsqlDataReader reader)
    {
        var key = reader.GetString(0);
        return new(key, target.Parse(reader.GetFieldValue<byte[]>(1), key));
    }

    private (QueryPosition Position, TDocument Document) RowOf(NpgsqlDataReader reader, QueryPlan plan)
    {
        var (key, document) = PairOf(reader);
        var values = Enumerable.Range(2, plan.Order.Count).Select(column => reader.IsDBNull(column) ? null : reader.GetString(column));
        return (new QueryPosition(key, [.. values]), document);
    }

    private string From(NpgsqlCommand command) => _conditions.Count == 0 ? Source
        : $"(select key, document from {Source} where {string.Join(" and ", _conditions.Select(each => each.Sql(command)))}) as chosen";

    /// <summary>Skips the rows that the caller did not read, and ignores an error among them.</summary>
    private static async ValueTask CloseAsync(NpgsqlDataReader reader) =>
        await reader.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private void Fill(NpgsqlCommand command, string prefix, string? from, bool descending, int limit)
    {
        var where = "";
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = Math.Max(0, limit) });
        Bound(descending ? "<=" : ">=", from);
        Bound(">=", prefix.Length > 0 ? prefix : null);
        Bound("<", TextRange.EndOf(prefix));
        command.CommandText = $"select key, document from {From(command)}{where} order by key {(descending ? "desc" : "asc")} limit $1";

        void Bound(string comparison, string? key)
        {
            if (key is null)
                return;
            command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = key });
            where += FormattableString.Invariant($" {(where.Length == 0 ? "where" : "and")} key {comparison} ${command.Parameters.Count}");
        }
    }

    /// <summary>Translates an error of a query; null where no translation is needed.</summary>
    private Exception? Meaning(Exception error, GuardedToken guard)
    {
        if (error is InvalidCastException or ArgumentException or OverflowException or NotSupportedException or FormatException)
            return new DaybookException(ErrorCode.InvalidArgument, $"A value of the query cannot be sent to {database}: {error.Message}",
                error);
        var meaning = database.Meaning(error);
        return guard.Meaning(meaning) ?? (ReferenceEquals(meaning, error) ? null : meaning);
    }

    private async ValueTask<NpgsqlConnection> ConnectAsync(GuardedToken guard)
    {
        try
        {
            return await database.OpenAsync(guard.Token, ConnectionUse.Query, target.Build.Projection.Name).ConfigureAwait(false);
        }
        catch (Exception error) when (guard.Meaning(error) is { } meaning)
        {
            throw meaning;
        }
    }

    private async ValueTask<NpgsqlDataReader?> ExecuteAsync(NpgsqlCommand command, GuardedToken guard)
    {
        try
        {
            try
            {
                var reader = await command.ExecuteReaderAsync(guard.Token).ConfigureAwait(false);
                _hasRead = _hasRead || command.CommandText.Contains(target.View, StringComparison.Ordinal);
                return reader;
            }
            catch (PostgresException error) when (PostgresErrors.IsMissing(error))
            {
                return await IsUnstartedAsync(command.Connection!, guard).ConfigureAwait(false) ? null
                    : throw PostgresErrors.Unreadable(database, target.Build.Projection, error);
            }
        }
        catch (Exception error) when (Meaning(error, guard) is { } meaning)
        {
            throw meaning;
        }
    }

    /// <summary>Only a version that has never been stored is empty without a table.</summary>
    private async ValueTask<bool> IsUnstartedAsync(NpgsqlConnection connection, GuardedToken guard) =>
        !_hasRead && await connection.ScalarAsync(
            $"select not exists (select from {database.Schema}.checkpoints where projection = $1 and version = $2 and next_offset > 0)",
            guard.Token, target.Build.Projection.Name, target.Build.Projection.Version).ConfigureAwait(false) is true;

    private async ValueTask<bool> NextAsync(NpgsqlDataReader reader, GuardedToken guard)
    {
        try
        {
            return await reader.ReadAsync(guard.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (Meaning(error, guard) is { } meaning)
        {
            throw meaning;
        }
    }
}
