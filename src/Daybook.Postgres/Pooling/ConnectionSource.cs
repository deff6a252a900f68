using Daybook.Postgres.Schema;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Daybook.Postgres.Pooling;

/// <summary>Where the connections of a <see cref="ConnectionPool"/> come from.</summary>
internal abstract class ConnectionSource : IAsyncDisposable
{
    private static readonly TimeSpan s_rotation = TimeSpan.FromSeconds(5);
    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1));

    private volatile bool _hasConnected;

    /// <summary>Opens a connection. A login has one password at a time, and the application learns a new one a moment later than the
    /// server. So a password that is rejected after an earlier success is read and tried again for a few seconds.</summary>
    /// <param name="isAwaited">Whether the application may be waiting for the work while it holds a connection.</param>
    /// <param name="logger">Reports spare connections that cannot be opened.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    internal async ValueTask<NpgsqlConnection> ConnectAsync(bool isAwaited, ILogger logger, CancellationToken cancellationToken)
    {
        var began = TimeProvider.System.GetTimestamp();
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var connection = isAwaited
                    ? await OpenPromptlyAsync(logger, cancellationToken).ConfigureAwait(false)
                    : await OpenAsync(cancellationToken).ConfigureAwait(false);
                _hasConnected = true;
                return connection;
            }
            catch (NpgsqlException error) when (_hasConnected && IsWrongPassword(error)
                && TimeProvider.System.GetElapsedTime(began) < s_rotation)
            {
                await Scheduler.ThreadPool.DelayAsync(s_pauses.After(attempt), TimeProvider.System, cancellationToken)
                    .ConfigureAwait(false);
            }
        }
    }

    /// <summary>Closes the idle connections, and the others when they are returned.</summary>
    internal abstract void Clear();

    public abstract ValueTask DisposeAsync();

    protected abstract ValueTask<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken);

    protected virtual ValueTask<NpgsqlConnection> OpenPromptlyAsync(ILogger logger, CancellationToken cancellationToken) =>
        OpenAsync(cancellationToken);

    private static bool IsWrongPassword(Exception error) => error is PostgresException { SqlState: PostgresErrorCodes.InvalidPassword }
        || (error.InnerException is AggregateException hosts && hosts.InnerExceptions.Any(IsWrongPassword));
}

/// <summary>The application's data source, which stays open.</summary>
internal sealed class ApplicationSource(NpgsqlDataSource source) : ConnectionSource
{
    private readonly SpareConnections _spare = SpareConnections.Of(source);
    private volatile bool _isChecked;

    internal override void Clear()
    {
        source.Clear();
        _spare.Clear();
    }

    public override ValueTask DisposeAsync() => _spare.CloseAsync();

    protected override ValueTask<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken) =>
        CheckedAsync(source.OpenPrimaryAsync(cancellationToken), cancellationToken);

    protected override ValueTask<NpgsqlConnection> OpenPromptlyAsync(ILogger logger, CancellationToken cancellationToken) =>
        CheckedAsync(_spare.OpenAsync(logger, cancellationToken), cancellationToken);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the data source has no arrays.</exception>
    private async ValueTask<NpgsqlConnection> CheckedAsync(ValueTask<NpgsqlConnection> opening, CancellationToken cancellationToken)
    {
        var connection = await opening.ConfigureAwait(false);
        try
        {
            if (!_isChecked)
                await CheckAsync(connection, cancellationToken).ConfigureAwait(false);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task CheckAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        try
        {
            await connection.ScalarAsync("select cardinality($1::text[])", cancellationToken, (object)Array.Empty<string>())
                .ConfigureAwait(false);
            _isChecked = true;
        }
        catch (Exception error) when (error is InvalidCastException or NotSupportedException)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The {nameof(NpgsqlDataSource)} that Daybook was given does not support arrays. Call " +
                $"{nameof(NpgsqlSlimDataSourceBuilder.EnableArrays)}() on its {nameof(NpgsqlSlimDataSourceBuilder)}.", error);
        }
    }
}

/// <summary>A data source that was built for one pool.</summary>
internal sealed class OwnSource(NpgsqlDataSource source) : ConnectionSource
{
    protected override ValueTask<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken) =>
        Connections.OpenAsync(source.CreateConnection(), cancellationToken);

    internal override void Clear() => source.Clear();

    public override ValueTask DisposeAsync() => source.DisposeAsync();
}

/// <summary>Npgsql's process-wide pool of a connection string, for a store that is never disposed of.</summary>
internal sealed class ProcessSource(string connectionString) : ConnectionSource
{
    protected override ValueTask<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken) =>
        Connections.OpenAsync(new NpgsqlConnection(connectionString), cancellationToken);

    internal override void Clear()
    {
        using var connection = new NpgsqlConnection(connectionString);
        NpgsqlConnection.ClearPool(connection);
    }

    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
