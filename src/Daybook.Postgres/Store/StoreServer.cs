using System.Runtime.CompilerServices;
using Daybook.Diagnostics;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Daybook.Postgres.Store;

/// <summary>The connection pool of a store, and the translation of its errors.</summary>
internal sealed class StoreServer : IAsyncDisposable
{
    private readonly ConditionalWeakTable<object, string> _guards = [];
    private readonly string _name;
    private int _generation;
    private volatile bool _closed;

    private StoreServer(PostgresOptions options)
    {
        (Options, _name) = (options, $"PostgreSQL database {ConnectionStrings.Describe(options.Parse())}");
        Pool = options.Pool ?? new ConnectionPool(StorePools.Of(options));
        Hold = Pool.Hold();
        Logger = options.Logging.CreateSafeLogger("Daybook.Postgres.Store");
    }

    internal ConnectionPool Pool { get; }

    internal PoolHold Hold { get; }

    internal ILogger Logger { get; }

    internal PostgresOptions Options { get; }

    internal SchemaName Schema => Options.StoreSchema;

    internal bool IsClosed => _closed;

    /// <summary>Counts the calls of <see cref="DropIdleConnections"/>.</summary>
    internal int Generation => Volatile.Read(ref _generation);

    /// <summary>True when the server's default isolation level is stricter than READ COMMITTED, which all statements rely on.</summary>
    internal bool NeedsIsolationLevel { get; set; }

    internal DatabaseEncoding Encoding { get; set; }

    internal static ValueTask<StoreServer> CreateAsync(PostgresOptions options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        cancellationToken.ThrowIfCancellationRequested();
        return new(new StoreServer(options));
    }

    internal async ValueTask<NpgsqlConnection> ConnectAsync(CancellationToken cancellationToken, ConnectionUse use = ConnectionUse.Check)
    {
        using var guard = new GuardedToken(cancellationToken);
        try
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            return await Pool.OpenAsync(use, guard.Token).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw StoreErrors.From(error, this);
        }
    }

    /// <summary>The state that the server of a connection had at its last guard; null if it has passed none.</summary>
    /// <remarks>The parameters belong to the physical connection, so they identify it when it comes from the pool again.</remarks>
    internal string? GuardOf(NpgsqlConnection connection) =>
        _guards.TryGetValue(connection.PostgresParameters, out var state) ? state : null;

    internal void Passed(NpgsqlConnection connection, string guard) => _guards.AddOrUpdate(connection.PostgresParameters, guard);

    /// <summary>Gives up all open connections after one was lost or led to the wrong server, since the others are probably alike. On a
    /// host that has gone silent, each would cost a timeout.</summary>
    internal void DropIdleConnections()
    {
        Interlocked.Increment(ref _generation);
        if (!_closed)
            Pool.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        _closed = true;
        await Hold.DisposeAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override string ToString() => _name;
}
