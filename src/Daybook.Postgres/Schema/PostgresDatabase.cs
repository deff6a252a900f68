using System.Net.Sockets;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Roles;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Store;
using Daybook.Postgres.Watching;
using Daybook.Scheduling;
using Npgsql;

namespace Daybook.Postgres;

/// <summary>The database: its connections, and the schema that the first call migrates.</summary>
internal sealed class PostgresDatabase : IAsyncDisposable
{
    private readonly PoolHold _hold;
    private readonly AsyncLock _migrating;
    private readonly string _name;
    private volatile bool _migrated;
    private volatile bool _hasSharedOwner;
    private volatile bool _closed;
    private volatile bool _hasTimedOut;
    private volatile string? _historyCheck;

    internal PostgresDatabase(PostgresProjectionOptions options)
    {
        (Options, Schema, _migrating) = (options, new SchemaName(options.Schema), new AsyncLock(options.Scheduler));
        _name = ConnectionStrings.Describe(options.Parse());
        Pool = options.Pool ?? new ConnectionPool(options.PlanPool());
        _hold = Pool.Hold();
    }

    internal ConnectionPool Pool { get; }

    internal PostgresProjectionOptions Options { get; }

    internal SchemaName Schema { get; }

    /// <summary>The schema for use in user statements, quoted as the server does. Known once a connection has been open.</summary>
    internal string SchemaInStatements { get; private set; } = "";

    /// <summary>Known once a connection has been open.</summary>
    internal DatabaseEncoding Encoding { get; private set; }

    /// <summary>The book that checkpoints belong to; null when none was named, and then the book is not checked.</summary>
    internal string? Book { get; set; }

    /// <summary>Whether an older format stays until <see cref="Book"/> is set, so that a refused start locks no release out.</summary>
    internal bool AwaitsBook { get; set; }

    /// <summary>Checks the book's first claim; null if each projection is claimed separately.</summary>
    internal SchemaEntry? Entry { get; set; }

    /// <summary>False until the supervisor has read which builds exist; until then no build may be written.</summary>
    internal bool AreBuildsKnown { get; set; } = true;

    internal bool IsClosed => _closed;

    internal SchemaLosses Losses { get; } = new();

    /// <summary>Makes the next connection create the schema if it is missing.</summary>
    internal void ForgetSchema() => _migrated = false;

    /// <summary>A connection to the migrated schema. Its work is watched, unless it is dedicated.</summary>
    /// <exception cref="DaybookException">No connection; see <see cref="PostgresErrors.From"/>.</exception>
    internal async ValueTask<NpgsqlConnection> OpenAsync(
        CancellationToken cancellationToken, ConnectionUse use = ConnectionUse.Writer, string? consumer = null)
    {
        if (!_migrated)
            await MigrateAsync(cancellationToken).ConfigureAwait(false);
        return await ConnectAsync(use, cancellationToken, consumer).ConfigureAwait(false);
    }

    /// <summary>A connection to a schema that must exist in the format of this code, for operator commands, which never create
    /// it.</summary>
    /// <exception cref="DaybookException">No connection, or the schema is missing, older or newer.</exception>
    internal async ValueTask<NpgsqlConnection> OpenExistingAsync(ConnectionUse use, CancellationToken cancellationToken)
    {
        var connection = await ConnectAsync(use, cancellationToken).ConfigureAwait(false);
        try
        {
            var found = await SchemaMigrator.FormatOfAsync(connection, this, cancellationToken).ConfigureAwait(false);
            return found == SchemaMigrator.Format ? connection : throw PostgresErrors.NoSchema(this, found, SchemaMigrator.Format);
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The <see cref="HistoryCheck"/> for a transaction that writes; empty if there is none.</summary>
    internal async ValueTask<string> HistoryCheckAsync(NpgsqlConnection connection, CancellationToken cancellationToken) =>
        Book is not { } book ? ""
            : _historyCheck ??= await HistoryCheck.FindAsync(connection, Schema, book, cancellationToken).ConfigureAwait(false);

    /// <summary>Runs statements in one transaction, and translates their errors. Once the server has timed one out, later ones run
    /// without the <see cref="ServerTimeouts"/>.</summary>
    /// <param name="isDurable">Whether the commit waits for the device, regardless of the options.</param>
    /// <param name="run">The statements.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <param name="consumer">The projection or reaction whose share of the pool they use.</param>
    internal async ValueTask<T> InTransactionAsync<T>(bool isDurable, Func<NpgsqlConnection, Task<T>> run,
        CancellationToken cancellationToken, string? consumer = null)
    {
        try
        {
            await using var connection = await OpenAsync(cancellationToken, consumer: consumer).ConfigureAwait(false);
            var check = await HistoryCheckAsync(connection, cancellationToken).ConfigureAwait(false);
            await using var transaction = await connection.BeginMarkedAsync(
                cancellationToken, [$"set local synchronous_commit to {(isDurable ? "on" : "off")}", check], liftsTimeouts: _hasTimedOut)
                .ConfigureAwait(false);
            var result = await run(connection).ConfigureAwait(false);
            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
            return result;
        }
        catch (Exception error) when (!ReferenceEquals(Meaning(error), error))
        {
            _hasTimedOut = _hasTimedOut || PostgresErrors.MayBeServerTimeout(error);
            throw Meaning(error);
        }
    }

    /// <summary>Makes all earlier commits durable, by a write that waits for the device.</summary>
    internal async ValueTask FlushAsync(CancellationToken cancellationToken) => await InTransactionAsync(
        isDurable: true,
        connection => connection.ExecuteAsync($"update {Schema}.format set flushed_at = clock_timestamp() where number = 1",
            cancellationToken),
        cancellationToken).ConfigureAwait(false);

    /// <summary>Translates an exception of a call; after a lost connection, no older pooled connection is used again.</summary>
    internal Exception Meaning(Exception error)
    {
        if (error is not (NpgsqlException or ObjectDisposedException or TimeoutException or IOException or SocketException)
            && !LibraryErrors.IsNpgsqlOutOfSync(error))
            return error;
        if (error is not (PostgresException or PoolBusyException) && !_closed)
            Pool.Clear();
        return PostgresErrors.From(error, this);
    }

    public async ValueTask DisposeAsync()
    {
        _closed = true;
        await _hold.DisposeAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override string ToString() => _name;

    private async ValueTask MigrateAsync(CancellationToken cancellationToken)
    {
        using var turn = await _migrating.EnterAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_migrated)
                return;
            await using var connection = await ConnectAsync(ConnectionUse.Writer, cancellationToken).ConfigureAwait(false);
            Encoding = DatabaseEncoding.Of(connection);
            await SchemaMigrator.MigrateAsync(connection, this, cancellationToken).ConfigureAwait(false);
            SchemaInStatements =
                (string)(await connection.ScalarAsync("select quote_ident($1)", cancellationToken, Schema.Name).ConfigureAwait(false))!;
            _hasSharedOwner = await SharedOwner.ExistsAsync(connection, Schema.Name, cancellationToken).ConfigureAwait(false);
            _migrated = true;
        }
        catch (Exception error) when (!ReferenceEquals(Meaning(error), error))
        {
            throw Meaning(error);
        }
    }

    private async ValueTask<NpgsqlConnection> ConnectAsync(ConnectionUse use, CancellationToken cancellationToken, string? consumer = null)
    {
        try
        {
            ObjectDisposedException.ThrowIf(_closed, this); // the pool may stay open for others
            var opening = use == ConnectionUse.Dedicated
                ? Pool.OpenAsync(use, cancellationToken)
                : Pool.OpenWatchedAsync(use, Schema.Name, cancellationToken, consumer);
            var connection = await opening.ConfigureAwait(false);
            if (_hasSharedOwner)
                connection.ExpectObjects();
            return connection;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            throw Meaning(error);
        }
    }
}
