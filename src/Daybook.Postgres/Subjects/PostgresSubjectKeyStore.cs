using Daybook.Postgres.Pooling;
using Daybook.Postgres.Roles;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Store;
using Daybook.Postgres.Watching;
using Daybook.Projections;
using Daybook.Subjects;
using Npgsql;

namespace Daybook.Postgres.Subjects;

/// <summary>Stores the encryption keys for personal data in a PostgreSQL table that all processes of a cluster share.</summary>
/// <param name="connectionString">The Npgsql connection string. The role needs the right to create the schema, or to create tables in it
/// if it exists.</param>
/// <param name="schema">The schema; one per book.</param>
/// <remarks>
/// Commits are always synchronous. Replication to standbys must be synchronous too, because a key lost in a failover makes that person's
/// data unreadable. An erased key is gone from the table's file when the call returns. Backups, the write-ahead log and lagging standbys
/// still contain it, so expire them within your erasure deadline.
/// </remarks>
public sealed class PostgresSubjectKeyStore(string connectionString, string schema = "daybook_keys") : ISubjectKeyStore, IBookPart
{
    private const int Listed = 1000;
    private const string Synchronous = """
        select set_config('client_min_messages', 'warning', true),
            case when current_setting('synchronous_commit') <> 'remote_apply' then set_config('synchronous_commit', 'on', true) end
        """;

    private readonly SchemaName _schema = new(schema ?? throw new ArgumentNullException(nameof(schema)));
    private readonly Lazy<ConnectionPool> _pool = OwnPool(connectionString, null, schema);
    private readonly WatchedSchemas _watched = new(null, null, schema);
    private volatile BookPools? _book;
    private volatile bool _exists;

    /// <summary>Takes its connections from a pool that is made on first use.</summary>
    internal PostgresSubjectKeyStore(string schema, Lazy<ConnectionPool> pool) : this("", schema) => _pool = pool;

    /// <inheritdoc/>
    public bool IsShared => true;

    /// <summary>
    /// Whether erasing a person's encryption key also locks and rewrites the PostgreSQL table, so that the key does not remain in the
    /// table's file. Default true.
    /// </summary>
    /// <remarks>
    /// Above about a million keys, set it to false and schedule <c>VACUUM FULL</c>. Until that runs, erased keys can be found in the file.
    /// </remarks>
    public bool RewritesTable { get; init; } = true;

    /// <summary>For the tool. A missing table is not created, and reads as empty.</summary>
    internal bool IsReadOnly { get; init; }

    /// <summary>The schema of the book's store, if that is in the same database.</summary>
    internal SchemaName? Store { get; init; }

    /// <summary>What the connections come from.</summary>
    private object Origin { get; init; } = connectionString;

    private string Table => $"{_schema}.subject_keys";

    private string Select => $"select subject, key, forgotten_at from {Table}";

    /// <summary>
    /// Creates a key store that connects through the application's data source. The store does not dispose of the data source.
    /// </summary>
    /// <param name="dataSource">Supplies the connections.</param>
    /// <param name="schema">The schema; one per book.</param>
    public static PostgresSubjectKeyStore Create(NpgsqlDataSource dataSource, string schema = "daybook_keys")
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return new(schema, OwnPool(dataSource.ConnectionString, dataSource, schema)) { Origin = dataSource };
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<SubjectKey>> FindAsync(IReadOnlyCollection<string> subjects,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(subjects);
        return await ReadAsync(connection => FindAsync(connection, [.. subjects], cancellationToken),
            cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<SubjectKey>> AddAsync(IReadOnlyCollection<SubjectKey> keys,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(keys);
        var ordered = keys.OrderBy(key => key.Subject, StringComparer.Ordinal).ToArray(); // or two processes could wait for each other
        var (subjects, bytes) = (Array.ConvertAll(ordered, key => key.Subject), Array.ConvertAll(ordered, key => key.Key.ToArray()));
        var insert = $"insert into {Table} (subject, key) select * from unnest($1, $2) on conflict do nothing";
        return await WriteAsync(subjects, connection => connection.ExecuteAsync(insert, cancellationToken, subjects, bytes),
            cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(subject);
        var hadKey = false;
        var forgotten = await WriteAsync([subject],
            async connection => hadKey = await EraseAsync(connection, subject, at, cancellationToken).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false);
        if (hadKey && !RewritesTable)
            await RunAsync(connection => VacuumAsync(connection, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
        return forgotten[0];
    }

    /// <inheritdoc/>
    public async ValueTask DeleteAsync(
        IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(subjects);
        await WriteAsync([], connection => DeleteAsync(connection, [.. subjects], cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        if (!RewritesTable)
            await RunAsync(connection => VacuumAsync(connection, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken = default) =>
        await ReadAsync(
            connection => connection.QueryAsync(
                $"{Select} where subject > $1 order by subject limit {Listed}", KeyOf, cancellationToken, after), cancellationToken)
            .ConfigureAwait(false);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken = default) =>
        await ReadAsync(
            connection => connection.QueryAsync($"{Select} where number > $1 order by number", KeyOf, cancellationToken, (long)after),
            cancellationToken)
            .ConfigureAwait(false);

    /// <inheritdoc/>
    public async ValueTask<int> CountForgottenAsync(CancellationToken cancellationToken = default) =>
        (await ReadAsync(
            connection => connection.QueryAsync(
                $"select coalesce(max(number), 0)::int from {Table}", row => row.GetInt32(0), cancellationToken),
            cancellationToken).ConfigureAwait(false)).FirstOrDefault();

    void IBookPart.Join(IStorageBuilder book) => _book = BookPools.Of(book);

    /// <summary>The pool is held for good, so that its watch continues after a call has given up on a lock.</summary>
    private static Lazy<ConnectionPool> OwnPool(string connectionString, NpgsqlDataSource? source, string schema) => new(() =>
    {
        var pool = new ConnectionPool(PoolPlan.OfKeys(connectionString, source, schema));
        _ = pool.Hold();
        return pool;
    });

    /// <returns>Whether the subject had a key.</returns>
    private async Task<bool> EraseAsync(NpgsqlConnection connection, string subject, DateTimeOffset at, CancellationToken cancellationToken)
    {
        await connection.LockAsync(Table, cancellationToken).ConfigureAwait(false); // so that numbers are dense and become visible in order
        var next = $"(select coalesce(max(number), 0) + 1 from {Table})";
        await connection.ExecuteAsync($"insert into {Table} (subject, forgotten_at, number) values ($1, $2, {next}) on conflict do nothing",
            cancellationToken, subject, at.UtcTicks).ConfigureAwait(false);
        // Locking the row is a write, so the retry of an erasure that is visible already waits for the standby too.
        var found = await connection.QueryAsync($"{Select} where subject = $1 for key share", KeyOf, cancellationToken, subject)
            .ConfigureAwait(false);
        if (found[0].ForgottenAt is not null)
            return false;
        if (RewritesTable)
            await KeyTableRewrite.LockAsync(connection, Table, cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync($"update {Table} set key = null, forgotten_at = $2, number = {next} where subject = $1",
            cancellationToken, subject, at.UtcTicks).ConfigureAwait(false);
        if (RewritesTable)
            await KeyTableRewrite.RunAsync(connection, Table, cancellationToken).ConfigureAwait(false);
        return true;
    }

    private async Task DeleteAsync(NpgsqlConnection connection, string[] subjects, CancellationToken cancellationToken)
    {
        await connection.LockAsync(Table, cancellationToken).ConfigureAwait(false);
        if (RewritesTable)
            await KeyTableRewrite.LockAsync(connection, Table, cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync($"delete from {Table} where number is null and subject = any($1)", cancellationToken,
            (object)subjects).ConfigureAwait(false);
        await connection.ExecuteAsync($"update {Table} set subject = $2 || number where subject = any($1)", cancellationToken,
            subjects, "daybook.keys/removed-").ConfigureAwait(false);
        if (RewritesTable)
            await KeyTableRewrite.RunAsync(connection, Table, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Commits a change durably, on synchronous standbys too, and returns what the subjects have then.</summary>
    private Task<List<SubjectKey>> WriteAsync(
        string[] subjects, Func<NpgsqlConnection, Task> write, CancellationToken cancellationToken) => RunAsync(
        async connection =>
        {
            var check = Store is { } store ? HistoryCheck.Statement(store) : "";
            var transaction = await connection.BeginMarkedAsync(cancellationToken, [Synchronous, check]).ConfigureAwait(false);
            await using var ending = transaction.ConfigureAwait(false);
            await write(connection).ConfigureAwait(false);
            var written = await FindAsync(connection, subjects, cancellationToken).ConfigureAwait(false);
            using var standby = new StandbyWatch(connection);
            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
            return standby.HasConfirmed ? written : throw new InDoubtException(ErrorCode.Unavailable,
                $"The synchronous standby of PostgreSQL did not confirm a change of the keys in schema '{schema}'. Try again.");
        },
        cancellationToken);

    private Task<List<SubjectKey>> FindAsync(NpgsqlConnection connection, string[] subjects,
        CancellationToken cancellationToken) =>
        connection.QueryAsync($"{Select} where subject = any($1)", KeyOf, cancellationToken, (object)subjects);

    private static SubjectKey KeyOf(NpgsqlDataReader row) => row.IsDBNull(2)
        ? new SubjectKey(row.GetString(0), row.GetFieldValue<byte[]>(1))
        : new SubjectKey(row.GetString(0), default, new DateTimeOffset(row.GetInt64(2), TimeSpan.Zero));

    private Task<List<T>> ReadAsync<T>(Func<NpgsqlConnection, Task<List<T>>> read, CancellationToken cancellationToken) =>
        RunAsync(
            async connection => IsReadOnly && !await ExistsAsync(connection, cancellationToken).ConfigureAwait(false)
                ? []
                : await read(connection).ConfigureAwait(false),
            cancellationToken);

    private async Task<bool> VacuumAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await connection.MaintainAsync($"vacuum {Table}", cancellationToken).ConfigureAwait(false);
        return true;
    }

    private async Task<bool> ExistsAsync(NpgsqlConnection connection, CancellationToken cancellationToken) =>
        await connection.ScalarAsync("select to_regclass($1)::text", cancellationToken, Table).ConfigureAwait(false) is not null;

    private async Task<T> RunAsync<T>(Func<NpgsqlConnection, Task<T>> run, CancellationToken cancellationToken)
    {
        ConnectionPool? pool = null;
        try
        {
            pool = _book?.Share(Origin, _watched) ?? _pool.Value;
            await using var hold = pool.Hold();
            await using var connection = await pool.OpenWatchedAsync(ConnectionUse.Keys, schema, cancellationToken).ConfigureAwait(false);
            if (!_exists && !IsReadOnly)
                await CreateAsync(connection, cancellationToken).ConfigureAwait(false);
            _exists = true;
            return await run(connection).ConfigureAwait(false);
        }
        catch (PostgresException e) when (HistoryCheck.HasFailed(e))
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The database with the keys in schema '{schema}' {HistoryCheck.Reason}.", e);
        }
        catch (Exception e) when (e is not (DaybookException or OperationCanceledException))
        {
            var cause = e switch
            {
                TimeoutException or { InnerException: TimeoutException } when pool is not null => $"The database {pool.Watch.CauseOf(e)}.",
                PostgresException { SqlState: PostgresErrorCodes.InsufficientPrivilege } => $"{e.Message}. {SharedOwner.Remedy}.",
                _ => e.Message,
            };
            throw new DaybookException(ProjectionFailures.Of(e) == FailureKind.Retry ? ErrorCode.Unavailable : ErrorCode.StoreFailed,
                $"The keys of data subjects in schema '{schema}' of PostgreSQL cannot be used: {cause}", e);
        }
    }

    private async Task CreateAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (await ExistsAsync(connection, cancellationToken).ConfigureAwait(false))
            return;
        var transaction = await connection.BeginMarkedAsync(cancellationToken).ConfigureAwait(false);
        await using var ending = transaction.ConfigureAwait(false);
        await connection.LockAsync(Table, cancellationToken).ConfigureAwait(false);
        // "if not exists" would need the right to create schemas even if this one exists.
        if (await connection.ScalarAsync("select 1 from pg_namespace where nspname = $1", cancellationToken, schema).ConfigureAwait(false)
            is null)
            await connection.ExecuteAsync($"create schema if not exists {_schema}", cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync(
            $"""create table if not exists {Table} (subject text collate "C" primary key, key bytea, forgotten_at bigint, number bigint unique)""",
            cancellationToken).ConfigureAwait(false);
        // ANALYZE would copy some keys into pg_statistic.
        await connection.ExecuteAsync($"alter table {Table} alter key set statistics 0", cancellationToken).ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
    }
}
