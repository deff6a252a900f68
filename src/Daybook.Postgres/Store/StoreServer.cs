using Daybook.Postgres.Schema;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Daybook.Postgres.Store;

/// <summary>The connection pool of a store, and the translation of its errors.</summary>
internal sealed class StoreServer : IAsyncDisposable
{
    private readonly NpgsqlDataSource _source;
    private readonly string _name;
    private volatile bool _closed;

    private StoreServer(PostgresOptions options, NpgsqlDataSource source)
    {
        (Options, _source, _name) = (options, source, $"PostgreSQL database {ConnectionStrings.Describe(options.Parse())}");
        Logger = options.Logging.CreateLogger("Daybook.Postgres.Store");
    }

    internal ILogger Logger { get; }

    internal PostgresOptions Options { get; }

    internal SchemaName Schema => Options.StoreSchema;

    internal bool IsClosed => _closed;

    /// <summary>True when the server's default isolation level is stricter than READ COMMITTED, which all statements rely on.</summary>
    internal bool NeedsIsolationLevel { get; set; }

    internal static async ValueTask<StoreServer> CreateAsync(PostgresOptions options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        return new(options, options.DataSource ?? ConnectionStrings.Build(
            await StoreSource.TunedSettingsOfAsync(options, cancellationToken).ConfigureAwait(false), nameof(PostgresOptions)));
    }

    internal async ValueTask<NpgsqlConnection> ConnectAsync(CancellationToken cancellationToken)
    {
        using var guard = new GuardedToken(cancellationToken);
        try
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            return await _source.OpenPrimaryAsync(guard.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw StoreErrors.From(error, this);
        }
    }

    /// <summary>Empties the pool after a connection was lost or led to the wrong server, since the others are probably alike.</summary>
    internal void DropIdleConnections()
    {
        if (!_closed)
            _source.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        _closed = true;
        if (Options.DataSource is null)
            await _source.DisposeAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override string ToString() => _name;
}
