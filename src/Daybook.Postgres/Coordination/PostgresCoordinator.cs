using Daybook.Coordination;
using Daybook.Jobs;
using Daybook.Postgres.Store;

namespace Daybook.Postgres.Coordination;

/// <summary>
/// Stores a book's metadata and leases (ownership locks) in PostgreSQL. It uses no session state, so it works through PgBouncer.
/// </summary>
public sealed class PostgresCoordinator
    : ICoordinator, IProcessList, IRecordList, ILocatedCoordinator, IPlacedCoordinator, IStoppableStore, IHasJobs, IAsyncDisposable
{
    private readonly StoreDatabase _database;
    private readonly RecordTable _records;
    private readonly LeaseKeeper _leases;

    private PostgresCoordinator(StoreDatabase database) =>
        (_database, _records, _leases) = (database, new RecordTable(database), new LeaseKeeper(database));

    DaybookException? IStoppableStore.Stop => _database.Guard.Stop;

    JobSupervisor IHasJobs.Jobs => _database.Pool.Watch.Jobs;

    /// <summary>
    /// Opens the PostgreSQL store for a book's metadata and locks. It checks the server's settings and, by default, creates or migrates the
    /// schema.
    /// </summary>
    /// <exception cref="DaybookException">The message names the cause. <see cref="ErrorCode.Unavailable"/> is transient.</exception>
    public static async ValueTask<PostgresCoordinator> OpenAsync(PostgresOptions options, CancellationToken cancellationToken = default) =>
        new(await StoreDatabase.OpenAsync(options, cancellationToken).ConfigureAwait(false));

    /// <inheritdoc/>
    public async ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(key);
        return await _records.ReadAsync(key, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public ValueTask<CoordinationRecord> CreateAsync(
        string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        PutAsync(key, value, null, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default) =>
        PutAsync(key, value, expectedVersion, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(key);
        if (!await _records.DeleteAsync(key, expectedVersion, cancellationToken).ConfigureAwait(false)
            && await _records.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } found)
            throw CoordinationErrors.VersionMismatch(key, expectedVersion, found.Version);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default)
    {
        if (prefix is not "")
            CoordinationKey.Check(prefix);
        return await _records.ListAsync(prefix, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(name);
        return await _leases.AcquireAsync(name, isRevocable: false, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<ILease> AcquireRevocableAsync(string name, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(name);
        return await _leases.AcquireAsync(name, isRevocable: true, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<bool> RevokeAsync(IReadOnlyList<string> names, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(names);
        foreach (var name in names)
            CoordinationKey.Check(name);
        return await _leases.RevokeAsync([.. names], cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<string?> HolderOfAsync(string name, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(name);
        return (await LeaseTable.HolderOfAsync(_database, name, cancellationToken).ConfigureAwait(false))?.Name;
    }

    TimeSpan? IProcessList.LeaseTime => _database.Options.LeaseTime;

    async ValueTask<IReadOnlyList<RunningProcess>> IProcessList.ListProcessesAsync(CancellationToken cancellationToken) =>
        await LeaseTable.ListProcessesAsync(_database, cancellationToken).ConfigureAwait(false);

    void IProcessList.Advertise(string address) => _leases.Advertise(address);

    async ValueTask<RunningProcess?> IProcessList.FindHolderAsync(string name, CancellationToken cancellationToken) =>
        await LeaseTable.HolderOfAsync(_database, name, cancellationToken).ConfigureAwait(false);

    async ValueTask<IReadOnlyList<string>> IRecordList.ListAllAsync(CancellationToken cancellationToken) =>
        await _records.ListAllAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>A standby has the same cluster, database and table ids as its primary. A dump or a template gets other ones.</summary>
    async ValueTask<string> ILocatedCoordinator.LocateAsync(CancellationToken cancellationToken) => (await _database.ReadAsync($"""
        select concat_ws(' ', coalesce(w.system::text, d.datname::text), d.oid, $1::regclass::oid)
        from pg_database d, {_database.Schema}.wal() w where d.datname = current_database()
        """, row => row.GetString(0), cancellationToken, $"{_database.Schema}.records").ConfigureAwait(false))[0];

    /// <summary>It leaves out the cluster, whose id a role may not see. The check of the server stops a book in another cluster.</summary>
    async ValueTask<StoragePlace?> IPlacedCoordinator.FindPlaceAsync(CancellationToken cancellationToken) => new(
        await _database.ReadAsync(
            "select concat_ws(' ', oid, $1::regclass::oid) from pg_database where datname = current_database()",
            row => row.GetString(0), cancellationToken, $"{_database.Schema}.records").ConfigureAwait(false),
        "postgres://USER@HOST/DATABASE", "PostgresCopy.AdoptAsync(options)", "PostgresCopy.SeparateAsync(options)");

    /// <summary>Releases all leases and closes the connections. Later calls fail with <see cref="ErrorCode.Closed"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        await _leases.DisposeAsync().ConfigureAwait(false);
        await _database.DisposeAsync().ConfigureAwait(false);
    }

    private async ValueTask<CoordinationRecord> PutAsync(
        string key, ReadOnlyMemory<byte> value, long? expected, CancellationToken cancellationToken)
    {
        CoordinationKey.Check(key);
        CoordinationKey.CheckValue(key, value);
        var bytes = value.ToArray();
        if (await _records.PutAsync(key, bytes, expected, cancellationToken).ConfigureAwait(false) is { } version)
            return new CoordinationRecord(key, bytes, version);
        var found = await _records.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        throw CoordinationErrors.VersionMismatch(key, expected, found?.Version);
    }
}
