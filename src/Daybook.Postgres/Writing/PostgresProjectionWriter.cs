using System.Collections.Concurrent;
using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Writing;

/// <summary>Writes one build of a projection of any kind: its claims, its batches, and its tables.</summary>
internal sealed class PostgresProjectionWriter : IAtomicWriter, IRefoldWriter, ICheckedWriter, IGroupedWriter, IBulkClaims, IOriginWriter
{
    /// <summary>A larger batch gains nothing from sharing, and would delay the others.</summary>
    private const int MostSharedEvents = 2048;

    private readonly PostgresDatabase _database;
    private readonly IProjectionTarget _target;
    private readonly CheckpointCommands _checkpoints;
    private readonly BatchTransaction _transaction;
    private readonly ProjectionVersions _versions;
    private readonly SkipCommands _skips;
    private readonly PositionCommands _positions;
    private readonly SharedWrites _shared;
    private readonly SharingBuild _sharing;
    private readonly ConcurrentDictionary<PartitionId, PartitionWork> _partitions = new();

    /// <summary>The last cache that came with a batch. A batch that is written alone may come without it, and still outdates it.</summary>
    private DocumentCache? _documents;

    internal PostgresProjectionWriter(PostgresDatabase database, SharedWrites shared, IProjectionTarget target)
    {
        (_shared, _sharing) = (shared, new SharingBuild(target));
        _database = database;
        _target = target;
        _positions = new PositionCommands(target.Build, database.Schema);
        _checkpoints = new CheckpointCommands(target.Build, database);
        _transaction = new BatchTransaction(database, target.Build, _checkpoints, _positions);
        _versions = new ProjectionVersions(database);
        _skips = new SkipCommands(target.Build, database);
    }

    public ProjectionId Projection => _target.Build.Projection;

    public int Build => _target.Build.Number;

    public DocumentWeight? Weight => _target.Weight;

    internal IProjectionTarget Target => _target;

    private ProgressCommands Progress => new(_target.Build, _database.Schema);

    public void CheckCode() => _target.CheckCode();

    public async ValueTask<DaybookException?> CompareAsync(CancellationToken cancellationToken)
    {
        using var guard = new GuardedToken(cancellationToken);
        return await _database.InTransactionAsync(
            isDurable: false, connection => _versions.CompareAsync(connection, _target, guard.Token), guard.Token).ConfigureAwait(false);
    }

    /// <summary>Creates the build's tables if they do not exist.</summary>
    /// <exception cref="DaybookException">As for <see cref="ProjectionVersions.EnsureAsync"/>.</exception>
    internal async ValueTask EnsureAsync(CancellationToken cancellationToken) => await InTransactionAsync(
        async connection =>
        {
            await _versions.EnsureAsync(connection, _target, cancellationToken).ConfigureAwait(false);
            return true;
        },
        cancellationToken).ConfigureAwait(false);

    public async ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default)
    {
        var work = Work(partition);
        using var turn = await work.Turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        var next = await InTransactionAsync(connection => ClaimAsync(connection, partition, epoch, cancellationToken),
            cancellationToken).ConfigureAwait(false);
        (work.Claimed, work.Expected) = (epoch, next);
        return next;
    }

    public async ValueTask<(JournalOffset[] Offsets, int[] Skipped)> StartAllAsync(
        int partitions, Epoch epoch, CancellationToken cancellationToken)
    {
        var work = Work(default); // all batches of an ordered build name the first partition
        using var turn = await work.Turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        var (offsets, skipped) = await InTransactionAsync(
            connection => ClaimAllAsync(connection, partitions, epoch, cancellationToken), cancellationToken).ConfigureAwait(false);
        work.Claimed = epoch;
        work.Expected = offsets[0];
        return (offsets, skipped);
    }

    public ValueTask DisownAsync(PartitionId partition, Epoch epoch, JournalOffset head, CancellationToken cancellationToken = default) =>
        _checkpoints.DisownAsync(partition, epoch, head, cancellationToken);

    public ValueTask<int> SkippedAsync(PartitionId partition, CancellationToken cancellationToken = default) =>
        InTransactionAsync(connection => _skips.CountAsync(connection, partition, cancellationToken), cancellationToken);

    public async ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(batch);
        ArgumentNullException.ThrowIfNull(batch.Events, nameof(batch));
        await WriteAsync(batch, null, null, cancellationToken).ConfigureAwait(false);
    }

    public ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(batch);
        return WriteAsync(batch.Whole, batch, MayShare(batch.Whole) ? batch.Gathered : null, cancellationToken);
    }

    public bool Ignores(ProjectedEvent projected) => _target.Ignores(projected);

    public ValueTask ApplyAsync(ProjectionBatch batch, Task gathered, CancellationToken cancellationToken) =>
        WriteAsync(batch, null, MayShare(batch) ? gathered : null, cancellationToken);

    public ValueTask<string?> ChooseOrderAsync(PartitionId partition, Epoch epoch, string? start, CancellationToken cancellationToken) =>
        InTransactionAsync(
            async connection =>
            {
                await EnsureKnownAsync(connection, cancellationToken).ConfigureAwait(false);
                if (await _positions.LockAsync(connection, cancellationToken).ConfigureAwait(false) is (IsNew: false, var stored))
                    return stored;
                var first = await _positions.IsUnmarkedAsync(connection, cancellationToken).ConfigureAwait(false) ? "" : start;
                if (first is not null)
                    await _positions.EnsureAsync(connection, first, cancellationToken).ConfigureAwait(false);
                // Epoch 0 records the book, and leaves the partition to the one runner.
                await _checkpoints.ClaimAsync(connection, partition, first is null ? epoch : default, cancellationToken)
                    .ConfigureAwait(false);
                return first;
            },
            cancellationToken);

    public ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken = default) =>
        InTransactionAsync(connection => _positions.ReadAsync(connection, cancellationToken), cancellationToken);

    public async ValueTask<string?> ReadCurrentPositionAsync(CancellationToken cancellationToken)
    {
        using var guard = new GuardedToken(cancellationToken);
        return await _database.InTransactionAsync(
            isDurable: false, connection => _positions.ReadCurrentAsync(connection, guard.Token), guard.Token).ConfigureAwait(false);
    }

    private bool MayShare(ProjectionBatch batch) =>
        batch.Skipped.Count == 0 && batch.Events.Count <= (_target.IsPure ? MostSharedEvents : 0) && _sharing.MayShare;

    private async ValueTask WriteAsync(ProjectionBatch batch, AtomicBatch? atomic, Task? gathered, CancellationToken cancellationToken)
    {
        var work = Work(batch.Partition);
        using var turn = await work.Turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        _documents = atomic?.Documents ?? _documents;
        if (_target.Origins is { IsOutdated: true } origins)
        {
            await _database.InTransactionAsync(
                isDurable: false, connection => origins.RefreshAsync(connection, cancellationToken), cancellationToken, Projection.Name)
                .ConfigureAwait(false);
        }
        try
        {
            if (gathered is not null
                && await _shared.TryApplyAsync(_sharing, batch, atomic, gathered, cancellationToken).ConfigureAwait(false))
            {
                work.Expected = batch.Next;
                return;
            }
            _documents?.Clear();
            await _transaction.ApplyAsync(batch, atomic, work, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            _documents?.Clear();
            work.Expected = null;
            if (_database.Meaning(error) is var meaning && !ReferenceEquals(meaning, error))
                throw meaning;
            throw;
        }
        finally
        {
            work.Fold.Clear();
        }
    }

    public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
        CaughtUpAsync([partition], epoch, cancellationToken);

    public async ValueTask CaughtUpAsync(PartitionId[] partitions, Epoch epoch, CancellationToken cancellationToken) =>
        await InTransactionAsync(
            async connection =>
            {
                var marked = await _checkpoints.MarkCaughtUpAsync(connection, partitions, epoch, cancellationToken).ConfigureAwait(false);
                if (marked.Count == partitions.Length)
                    return true;
                throw await StaleAsync(connection, partitions.Except(marked).First(), epoch, cancellationToken).ConfigureAwait(false);
            },
            cancellationToken).ConfigureAwait(false);

    public ValueTask FlushAsync(CancellationToken cancellationToken = default) => _database.FlushAsync(cancellationToken);

    public ValueTask<ReadModelProgress> ReadProgressAsync(CancellationToken cancellationToken = default) =>
        InTransactionAsync(connection => Progress.ReadAsync(connection, cancellationToken), cancellationToken);

    public async ValueTask SaveLastRemovalAsync(long number, bool onlyIfNew, CancellationToken cancellationToken = default) =>
        await InTransactionAsync(
            async connection =>
            {
                await EnsureKnownAsync(connection, cancellationToken).ConfigureAwait(false);
                return await Progress.SaveLastRemovalAsync(connection, number, onlyIfNew, cancellationToken).ConfigureAwait(false);
            },
            cancellationToken).ConfigureAwait(false);

    public async ValueTask StartOriginsAsync(CancellationToken cancellationToken)
    {
        if (_target.Origins is not { } origins)
            return;
        await InTransactionAsync(
            async connection =>
            {
                await EnsureKnownAsync(connection, cancellationToken).ConfigureAwait(false);
                return await origins.StartAsync(connection, cancellationToken).ConfigureAwait(false);
            },
            cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask AddOriginsAsync(IReadOnlyCollection<string> entries, CancellationToken cancellationToken) =>
        await InTransactionAsync(
            async connection =>
            {
                await connection.ExecuteAsync(_target.Origins!.Add(entries), cancellationToken).ConfigureAwait(false);
                return true;
            },
            cancellationToken).ConfigureAwait(false);

    public Refold NewRefold() => _target.NewRefold(_database);

    private async Task<JournalOffset> ClaimAsync(NpgsqlConnection connection, PartitionId partition, Epoch epoch,
        CancellationToken cancellationToken)
    {
        await EnsureKnownAsync(connection, cancellationToken).ConfigureAwait(false);
        var next = await _checkpoints.ClaimAsync(connection, partition, epoch, cancellationToken).ConfigureAwait(false)
            ?? throw await StaleAsync(connection, partition, epoch, cancellationToken).ConfigureAwait(false);
        if (_target.Origins is { } origins)
            await origins.RefreshAsync(connection, cancellationToken).ConfigureAwait(false);
        return next;
    }

    private async Task<(JournalOffset[], int[])> ClaimAllAsync(
        NpgsqlConnection connection, int partitions, Epoch epoch, CancellationToken cancellationToken)
    {
        var offsets = new JournalOffset[partitions];
        offsets[0] = await ClaimAsync(connection, default, epoch, cancellationToken).ConfigureAwait(false);
        var others = await _checkpoints.ClaimOthersAsync(connection, partitions, epoch, cancellationToken).ConfigureAwait(false);
        for (var number = 1; number < partitions; number++)
        {
            if (!others.TryGetValue(number, out offsets[number]))
                throw await StaleAsync(connection, new PartitionId(number), epoch, cancellationToken).ConfigureAwait(false);
        }
        return (offsets, await _skips.CountAllAsync(connection, partitions, cancellationToken).ConfigureAwait(false));
    }

    private async Task EnsureKnownAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (!_database.AreBuildsKnown)
            throw PostgresErrors.BuildsUnknown(_database);
        await _versions.EnsureAsync(connection, _target, cancellationToken).ConfigureAwait(false);
    }

    private async Task<DaybookException> StaleAsync(NpgsqlConnection connection, PartitionId partition, Epoch epoch,
        CancellationToken cancellationToken) => ProjectionErrors.Stale(
            Projection, partition, epoch, await _checkpoints.ClaimedAsync(connection, partition, cancellationToken).ConfigureAwait(false));

    /// <summary>Everything other than a batch waits for the device.</summary>
    private ValueTask<T> InTransactionAsync<T>(Func<NpgsqlConnection, Task<T>> run, CancellationToken cancellationToken) =>
        _database.InTransactionAsync(isDurable: true, run, cancellationToken, Projection.Name);

    private PartitionWork Work(PartitionId partition) =>
        _partitions.GetOrAdd(partition, _ => new PartitionWork(_target.NewFold(), _database.Options.Scheduler));
}
