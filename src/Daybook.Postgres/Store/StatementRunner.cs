using System.Data;
using System.Runtime.CompilerServices;
using Daybook.Postgres.Pooling;
using Daybook.Scheduling;
using Npgsql;

namespace Daybook.Postgres.Store;

/// <summary>
/// Runs statements within the timeout. A dedicated runner keeps one connection open between them; others use the pool each time.
/// </summary>
/// <remarks>
/// A statement is never cancelled: if it waits for a synchronous standby, the server would report success for a commit that is not
/// replicated. Nor is connecting, which would then never get past a first host that is silent. At the timeout the caller stops waiting,
/// and the work continues without it.
/// </remarks>
[Unsupervised("The caller gets the result or a timeout. What is left only closes a connection.")]
internal sealed class StatementRunner(StoreServer server, ConnectionUse use = ConnectionUse.Check) : IAsyncDisposable
{
    private Link? _idle;
    private volatile bool _closed;

    /// <exception cref="InDoubtException">A write may have been committed.</exception>
    /// <exception cref="DaybookException">Nothing was written.</exception>
    internal async Task<List<T>> RunAsync<T>(Statement<T> statement, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var link = await TakeAsync(cancellationToken).ConfigureAwait(false);
        var running = ExecuteAsync(statement, link);
        await WaitAsync(running, cancellationToken);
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
        if (Interlocked.Exchange(ref _idle, null) is { } link)
            await DiscardAsync(link).ConfigureAwait(false);
    }

    private static async Task ObserveAsync(Task abandoned) => await abandoned.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static async ValueTask DiscardAsync(Link link)
    {
        try
        {
            await link.Connection.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception error) when (error is NpgsqlException or ObjectDisposedException)
        {
            // It broke while it rolled back. The statement's own outcome is what counts.
        }
    }

    private ConfiguredTaskAwaitable WaitAsync(Task work, CancellationToken cancellationToken) =>
        work.WaitAsync(server.Options.Timeout, server.Options.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async ValueTask<Link> TakeAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _idle, null) is { } idle)
        {
            if (idle.Generation == server.Generation && idle.IsOpen)
                return idle;
            await DiscardAsync(idle).ConfigureAwait(false);
        }
        var connecting = ConnectAsync();
        await WaitAsync(connecting, cancellationToken);
        if (connecting.IsCompleted)
            return await connecting.ConfigureAwait(false);
        _ = ObserveAsync(KeepLateAsync(connecting));
        cancellationToken.ThrowIfCancellationRequested();
        throw StoreErrors.Late(server, writes: false);
    }

    private async Task<Link> ConnectAsync() =>
        new(await server.ConnectAsync(CancellationToken.None, use).ConfigureAwait(false), server.Generation);

    private async Task<List<T>> ExecuteAsync<T>(Statement<T> statement, Link link)
    {
        using var work = server.Pool.Watch.Begin(server.Schema.Name, CancellationToken.None);
        using var standby = new StandbyWatch(link.Connection);
        List<T> result;
        try
        {
            // An open connection stays with its server, so a query needs no guard that the connection has passed before.
            if (!statement.Writes && statement.Guard == server.GuardOf(link.Connection))
                statement = statement with { Guard = null };
            result = await statement.ExecuteAsync(link.Connection, server).ConfigureAwait(false);
            if (statement.Guard is { } guard)
                server.Passed(link.Connection, guard);
        }
        catch (Exception caught)
        {
            var error = caught is InvalidOperationException && !link.IsOpen ? StoreErrors.BrokenWhileIdle(caught) : caught;
            await DiscardAsync(link).ConfigureAwait(false);
            var isRollback = StoreErrors.IsRollback(error);
            if (!isRollback || error is PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction })
                server.DropIdleConnections();
            throw statement.Writes && !isRollback ? StoreErrors.InDoubt(error, server) : StoreErrors.From(error, server);
        }
        var isConfirmed = standby.HasConfirmed;
        await KeepAsync(link).ConfigureAwait(false);
        return isConfirmed ? result : throw StoreErrors.NotReplicated(server);
    }

    private async Task KeepLateAsync(Task<Link> connecting) =>
        await KeepAsync(await connecting.ConfigureAwait(false)).ConfigureAwait(false);

    private async ValueTask KeepAsync(Link link)
    {
        if (use != ConnectionUse.Dedicated || Interlocked.CompareExchange(ref _idle, link, null) is not null)
            await DiscardAsync(link).ConfigureAwait(false);
        else if (_closed)
            await DisposeAsync().ConfigureAwait(false);
    }

    /// <param name="Connection">An open connection.</param>
    /// <param name="Generation">The <see cref="StoreServer.Generation"/> in which it was opened.</param>
    private sealed record Link(NpgsqlConnection Connection, int Generation)
    {
        /// <summary>With <c>Keepalive</c> in the connection string, Npgsql closes an idle connection that has stopped responding.</summary>
        internal bool IsOpen => Connection.State == ConnectionState.Open;
    }
}
