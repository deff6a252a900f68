using Npgsql;

namespace Daybook.Postgres.Store;

/// <summary>
/// Runs statements within the timeout, and keeps one connection open between them. Concurrent statements take more from the pool.
/// </summary>
/// <remarks>
/// A statement is never cancelled: if it waits for a synchronous standby, the server would report success for a commit that is not
/// replicated. At the timeout the caller stops waiting and leaves the connection to the statement.
/// </remarks>
internal sealed class StatementRunner(StoreServer server) : IAsyncDisposable
{
    private NpgsqlConnection? _idle;
    private volatile bool _closed;

    /// <summary>Whether the next statement probably runs on the connection of the previous one.</summary>
    internal bool HasConnection => Volatile.Read(ref _idle) is not null;

    /// <exception cref="InDoubtException">A write may have been committed.</exception>
    /// <exception cref="DaybookException">Nothing was written.</exception>
    internal async Task<StatementResult<T>> RunAsync<T>(Statement<T> statement, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var connection = Interlocked.Exchange(ref _idle, null) ?? await server.ConnectAsync(cancellationToken).ConfigureAwait(false);
        var running = ExecuteAsync(statement, connection);
        await ((Task)running).WaitAsync(server.Options.Timeout, server.Options.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (running.IsCompleted)
            return await running.ConfigureAwait(false);
        _ = ObserveAsync(running);
        cancellationToken.ThrowIfCancellationRequested();
        server.DropIdleConnections();
        throw StoreErrors.Late(server, statement.Writes);
    }

    public async ValueTask DisposeAsync()
    {
        _closed = true;
        if (Interlocked.Exchange(ref _idle, null) is { } connection)
            await connection.DisposeAsync().ConfigureAwait(false);
    }

    private static async Task ObserveAsync(Task abandoned) => await abandoned.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<StatementResult<T>> ExecuteAsync<T>(Statement<T> statement, NpgsqlConnection connection)
    {
        var isReplicated = true;
        void Notice(object sender, NpgsqlNoticeEventArgs sent) => isReplicated &= sent.Notice.Routine != "SyncRepWaitForLSN";
        StatementResult<T> result;
        connection.Notice += Notice;
        try
        {
            result = await statement.ExecuteAsync(connection, server).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            await DiscardAsync(connection).ConfigureAwait(false);
            var isRollback = StoreErrors.IsRollback(error);
            if (!isRollback || error is PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction })
                server.DropIdleConnections();
            throw statement.Writes && !isRollback ? StoreErrors.InDoubt(error, server) : StoreErrors.From(error, server);
        }
        connection.Notice -= Notice;
        await KeepAsync(connection).ConfigureAwait(false);
        return isReplicated ? result : throw StoreErrors.NotReplicated(server);
    }

    private async ValueTask KeepAsync(NpgsqlConnection connection)
    {
        if (Interlocked.CompareExchange(ref _idle, connection, null) is not null)
            await DiscardAsync(connection).ConfigureAwait(false);
        else if (_closed)
            await DisposeAsync().ConfigureAwait(false);
    }

    private static async ValueTask DiscardAsync(NpgsqlConnection connection)
    {
        try
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception error) when (error is NpgsqlException or ObjectDisposedException)
        {
            // It broke while it rolled back. The statement's own outcome is what counts.
        }
    }
}
