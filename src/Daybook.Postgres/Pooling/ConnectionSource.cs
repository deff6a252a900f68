using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Pooling;

/// <summary>Where the connections of a <see cref="ConnectionPool"/> come from.</summary>
internal abstract class ConnectionSource : IAsyncDisposable
{
    internal abstract ValueTask<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken);

    /// <summary>The same for work that the application may be waiting for while it holds a connection.</summary>
    internal virtual ValueTask<NpgsqlConnection> OpenPromptlyAsync(CancellationToken cancellationToken) => OpenAsync(cancellationToken);

    /// <summary>Closes the idle connections, and the others when they are returned.</summary>
    internal abstract void Clear();

    public abstract ValueTask DisposeAsync();
}

/// <summary>The application's data source, which stays open.</summary>
internal sealed class ApplicationSource(NpgsqlDataSource source) : ConnectionSource
{
    private volatile bool _isChecked;
    private SpareConnections? _spare;

    internal override ValueTask<NpgsqlConnection> OpenPromptlyAsync(CancellationToken cancellationToken) =>
        LazyInitializer.EnsureInitialized(ref _spare, () => new(source, OpenAsync)).OpenAsync(cancellationToken);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the data source has no arrays.</exception>
    internal override async ValueTask<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken)
    {
        var connection = await source.OpenPrimaryAsync(cancellationToken).ConfigureAwait(false);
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

    internal override void Clear()
    {
        source.Clear();
        _spare?.Clear();
    }

    public override ValueTask DisposeAsync()
    {
        _spare?.Clear();
        return ValueTask.CompletedTask;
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
    internal override ValueTask<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken) =>
        Connections.OpenAsync(source.CreateConnection(), cancellationToken);

    internal override void Clear() => source.Clear();

    public override ValueTask DisposeAsync() => source.DisposeAsync();
}

/// <summary>Npgsql's process-wide pool of a connection string, for a store that is never disposed of.</summary>
internal sealed class ProcessSource(string connectionString) : ConnectionSource
{
    internal override ValueTask<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken) =>
        Connections.OpenAsync(new NpgsqlConnection(connectionString), cancellationToken);

    internal override void Clear()
    {
        using var connection = new NpgsqlConnection(connectionString);
        NpgsqlConnection.ClearPool(connection);
    }

    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
