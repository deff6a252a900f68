using System.Runtime.CompilerServices;
using Daybook.Postgres.Schema;
using Daybook.Scheduling;
using Npgsql;

namespace Daybook.Postgres.Pooling;

/// <summary>
/// Opens a connection from the application's pool, or from a small separate one while that is exhausted. The application may hold all its
/// connections while it waits for a key, a command or the outbox. A spare connection has the data source's settings, password, role and
/// search path, but not its type mappings, so only Daybook's own statements use it.
/// </summary>
[Unsupervised("An attempt that is no longer needed only closes its connection.")]
internal sealed class SpareConnections(NpgsqlDataSource source, Func<CancellationToken, ValueTask<NpgsqlConnection>> openPooled)
{
    private const int Size = 12, IdleSeconds = 10;

    private static readonly Backoff s_patience = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(5));

    private volatile Task _overtaken = Task.CompletedTask;
    private volatile string[]? _session;
    private volatile NpgsqlConnection? _lastSpare;

    internal async ValueTask<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken)
    {
        if (_session is null)
            return await PrepareAsync(openPooled(cancellationToken), ReadSessionAsync, cancellationToken).ConfigureAwait(false);
        if (!_overtaken.IsCompleted) // a new request for the pool would wait behind that one
        {
            var spare = OpenSpareAsync(cancellationToken);
            await BrieflyAsync(spare, 1);
            return spare.IsCompletedSuccessfully ? await spare.ConfigureAwait(false)
                : await RaceAsync(openPooled(cancellationToken).AsTask(), spare, cancellationToken).ConfigureAwait(false);
        }
        var pooled = openPooled(cancellationToken).AsTask();
        await BrieflyAsync(pooled, 1);
        return await (pooled.IsCompleted ? pooled : RaceAsync(pooled, OpenSpareAsync(cancellationToken), cancellationToken))
            .ConfigureAwait(false);
    }

    internal void Clear()
    {
        if (_lastSpare is { } spare)
            NpgsqlConnection.ClearPool(spare);
    }

    private static async Task<NpgsqlConnection> PrepareAsync(
        ValueTask<NpgsqlConnection> opening, Func<NpgsqlConnection, CancellationToken, Task> prepare, CancellationToken cancellationToken)
    {
        var connection = await opening.ConfigureAwait(false);
        var preparing = prepare(connection, cancellationToken);
        await preparing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!preparing.IsCompletedSuccessfully)
            await connection.DisposeAsync().ConfigureAwait(false);
        await preparing.ConfigureAwait(false);
        return connection;
    }

    private static async Task DiscardAsync(Task<NpgsqlConnection> opening)
    {
        await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening.IsCompletedSuccessfully)
            await (await opening.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
    }

    private static ConfiguredTaskAwaitable BrieflyAsync(Task opening, int attempt) =>
        opening.WaitAsync(s_patience.After(attempt), TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Tries spare connections until the pool has a result. After one has failed, the idle ones are probably broken too.</summary>
    private async Task<NpgsqlConnection> RaceAsync(Task<NpgsqlConnection> pooled, Task<NpgsqlConnection> spare, CancellationToken token)
    {
        for (var attempt = 1; await Task.WhenAny(pooled, spare).ConfigureAwait(false) == spare; attempt++)
        {
            if (spare.IsCompletedSuccessfully)
            {
                _overtaken = DiscardAsync(pooled);
                return await spare.ConfigureAwait(false);
            }
            await DiscardAsync(spare).ConfigureAwait(false);
            Clear();
            await BrieflyAsync(pooled, attempt);
            if (!pooled.IsCompleted)
                spare = OpenSpareAsync(token);
        }
        _ = DiscardAsync(spare);
        return await pooled.ConfigureAwait(false);
    }

    private Task<NpgsqlConnection> OpenSpareAsync(CancellationToken cancellationToken) =>
        PrepareAsync(ConnectAsync(cancellationToken), CopySessionAsync, cancellationToken);

    private async ValueTask<NpgsqlConnection> ConnectAsync(CancellationToken cancellationToken)
    {
        var settings = new NpgsqlConnectionStringBuilder(source.ConnectionString)
        {
            MinPoolSize = 0, MaxPoolSize = Size, ConnectionIdleLifetime = IdleSeconds, ConnectionPruningInterval = IdleSeconds,
        };
        if (settings.Host!.Contains(',', StringComparison.Ordinal))
            settings.TargetSessionAttributes = "primary";
        using var model = source.CreateConnection();
        var spare = _lastSpare = await model.CloneWithAsync(settings.ConnectionString, cancellationToken).ConfigureAwait(false);
        return await Connections.OpenAsync(spare, cancellationToken).ConfigureAwait(false);
    }

    private async Task ReadSessionAsync(NpgsqlConnection connection, CancellationToken cancellationToken) => _session =
        (string[]?)await connection.ScalarAsync("select array[current_setting('role'), current_setting('search_path')]", cancellationToken)
            .ConfigureAwait(false);

    private async Task CopySessionAsync(NpgsqlConnection connection, CancellationToken cancellationToken) => await connection.ExecuteAsync(
        "select set_config(name, value, false) from (values ('role', $1), ('search_path', $2)) s (name, value) " +
        "where current_setting(name) <> value", cancellationToken, _session![0], _session[1]).ConfigureAwait(false);
}
