using System.Runtime.CompilerServices;
using Daybook.Jobs;
using Daybook.Ledgers;
using Daybook.Postgres.Store;

namespace Daybook.Postgres.Ledgers;

/// <summary>Stores ledgers (append-only logs) in a PostgreSQL database, which any number of processes can share.</summary>
/// <remarks>
/// The appends of one instance are committed in groups, in one order across all of its ledgers. When a group fails, all open writers of the
/// instance end; dispose them, and create new ledgers.
/// </remarks>
public sealed class PostgresLedgerStore : ILedgerStore, ISharedLedgerIds, IPurgingStore, IHasJobs, IAsyncDisposable
{
    internal const int EntryLimit = 16 * 1024 * 1024;

    private readonly CancellationTokenSource _closing = new();
    private readonly StoreDatabase _database;
    private readonly LedgerQueries _queries;
    private readonly LedgerChanges _changes;
    private readonly KnownLedgers _known;
    private readonly LedgerWriters _writers;
    private readonly LedgerTail _tail;
    private readonly LedgerPurge _purge;
    private readonly JobSupervisor _jobs;
    private int _disposed;

    private PostgresLedgerStore(StoreDatabase database)
    {
        var options = database.Options;
        (_database, _queries, _changes) = (database, new LedgerQueries(database), new LedgerChanges(database));
        _known = new KnownLedgers(_queries, options.Scheduler);
        _writers = new LedgerWriters(new GroupCommitter(database, _known, _closing.Token), _changes, _known, options);
        _jobs = new(options.Scheduler, options.Time, database.Logger);
        _jobs.Include(database.Pool.Watch.Jobs);
        _tail = new LedgerTail(_known, _jobs, _closing.Token);
        _purge = new LedgerPurge(database, _jobs, _closing.Token);
        database.Hold.WritesLedgers = () => _writers.HasAny;
    }

    /// <inheritdoc/>
    public int MaxEntryBytes => EntryLimit;

    /// <inheritdoc/>
    public bool OrdersAcrossLedgers => true;

    bool ISharedLedgerIds.CanBeMirrored => true;

    JobSupervisor IHasJobs.Jobs => _jobs;

    /// <summary>
    /// Connects to PostgreSQL and checks that it can store events safely. Creates or migrates Daybook's tables if the options allow it.
    /// </summary>
    /// <param name="options">The database and its schema.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">The database cannot be reached, or cannot store a book safely.</exception>
    public static async ValueTask<PostgresLedgerStore> OpenAsync(PostgresOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        return new PostgresLedgerStore(await StoreDatabase.OpenAsync(options, cancellationToken).ConfigureAwait(false));
    }

    /// <inheritdoc/>
    public async ValueTask<ILedgerWriter> CreateAsync(
        ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default)
    {
        LedgerErrors.CheckMetadata(metadata);
        return await _writers.CreateAsync(() => _changes.CreateAsync(metadata, cancellationToken), isRelocated: false, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default)
    {
        LedgerErrors.CheckMetadata(metadata);
        return await _writers.CreateAsync(
            () => _changes.CreateAtAsync(ledger, metadata, cancellationToken), isRelocated: false, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        ReaderOf(await _known.OpenAsync(ledger, cancellationToken).ConfigureAwait(false) ?? throw LedgerErrors.NoSuchLedger(ledger));

    /// <inheritdoc/>
    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        await _writers.StopAsync(ledger, cancellationToken).ConfigureAwait(false);
        var row = await _changes.CloseAsync(ledger, token: null, cancellationToken).ConfigureAwait(false);
        return ReaderOf(_known.Update(row ?? throw LedgerErrors.NoSuchLedger(ledger)));
    }

    /// <inheritdoc/>
    public async ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        await _writers.StopAsync(ledger, cancellationToken).ConfigureAwait(false);
        await _changes.DeleteAsync(ledger, cancellationToken).ConfigureAwait(false);
        _writers.MarkDeleted(ledger);
        _known.MarkDeleted(ledger);
        _purge.Request();
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<LedgerId> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var after = long.MinValue;
        while (await _queries.ListAsync(after, cancellationToken).ConfigureAwait(false) is [.., var last] page)
        {
            foreach (var ledger in page)
                yield return ledger;
            after = last.Value;
        }
    }

    /// <summary>
    /// Closes the database connections, which fails pending appends. Ledgers that were being written are not marked as closed.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
            return;
        await _database.Options.Scheduler.CancelAsync(_closing).ConfigureAwait(false);
        _closing.Dispose();
        _known.Interrupt(LedgerFailures.Closed());
        await _database.DisposeAsync().ConfigureAwait(false);
        await _jobs.DisposeAsync().ConfigureAwait(false);
    }

    ValueTask IPurgingStore.PurgeAsync(CancellationToken cancellationToken) => _purge.FinishAsync(cancellationToken);

    async ValueTask<bool> ISharedLedgerIds.IsUnusedAsync(CancellationToken cancellationToken) =>
        await _queries.NextIdAsync(cancellationToken).ConfigureAwait(false) == 0;

    ValueTask<bool> ISharedLedgerIds.PassAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        new(_changes.PassAsync(ledger, cancellationToken));

    ValueTask<ILedgerWriter> ISharedLedgerIds.CreateBeyondAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
        _writers.CreateAsync(() => _changes.CreateBeyondAsync(ledger, metadata, cancellationToken), isRelocated: true, cancellationToken);

    private PostgresLedgerReader ReaderOf(LedgerState ledger) => new(ledger, _queries, _known, _tail);
}
