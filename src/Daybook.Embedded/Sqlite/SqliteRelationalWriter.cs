using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Sqlite;

/// <summary>One version of a projection that writes its own tables, in the transaction that moves its checkpoint.</summary>
internal sealed class SqliteRelationalWriter(SqliteDatabase database, ProjectionId projection, IRelationalProjection code)
    : SqliteWriter(database, projection), IRefoldWriter
{
    /// <summary>Bounds a write whose events turn out to be slower than the last ones.</summary>
    private const int LargestWrite = 1024;

    /// <summary>The code runs inside the file's only transaction, so writes are sized to take about this long.</summary>
    private static readonly TimeSpan s_slice = TimeSpan.FromMilliseconds(100);

    /// <summary>Only one batch queues for the file's writer, so other consumers wait for one batch, not for one per partition.</summary>
    private readonly AsyncLock _turn = new(database.Jobs.Scheduler);
    private volatile int _maxEvents = 32;

    public override int MaxEvents => _maxEvents;

    public override ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch,
        CancellationToken cancellationToken = default) =>
        Database.Writes.RunAloneAsync(
            async session =>
            {
                var isLost = IsLost(session);
                if (isLost)
                    Rewind(session);
                if (isLost || !Checkpoints.HasStarted(session))
                    await CreateAsync(session, cancellationToken).ConfigureAwait(false);
                return Checkpoints.Claim(session, partition, epoch);
            },
            cancellationToken);

    public Refold NewRefold() => new SqliteStagedRefill(Database, this, code, _turn);

    public override void CheckCode()
    {
        using var closed = new SqliteConnection();
        code.Check(closed);
    }

    protected override async ValueTask WriteAsync(
        ProjectionBatch batch, AtomicBatch? atomic, Task gathered, CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        await Database.Writes.RunAloneAsync(
            async session =>
            {
                if (IsLost(session)) // no event is to blame
                    throw SqliteErrors.Lost(Database.Path, Projection);
                if (!IsNew(session, batch, atomic, out var next))
                    return false;
                await ApplyAsync(session, batch.From(next), cancellationToken).ConfigureAwait(false);
                Advance(session, batch, atomic, next);
                return true;
            },
            cancellationToken).ConfigureAwait(false);
        await ScrubAsync(batch, static _ => true).ConfigureAwait(false);
    }

    /// <summary>Older versions stay: only their code knows their tables.</summary>
    public override ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
        Database.Writes.RunAsync(scope => Checkpoints.MarkCaughtUp(scope.Session, partition, epoch), cancellationToken);

    internal override IReadOnlyList<string> Tables(SqliteSession session) => SqliteOwnTables.Of(session, Projection);

    private async ValueTask CreateAsync(SqliteSession session, CancellationToken cancellationToken)
    {
        try
        {
            await SqliteOwnTables.RecordAsync(session, Projection, () => code.CreateAsync(session.Connection, cancellationToken))
                .ConfigureAwait(false);
        }
        catch (Exception error) when (SqliteErrors.Within(error) is { } refused && SqliteErrors.IsRefusal(refused))
        {
            throw SqliteErrors.NotMade(Database.Path, Projection, refused);
        }
    }

    private async ValueTask ApplyAsync(SqliteSession session, ProjectionBatch batch, CancellationToken cancellationToken)
    {
        if (batch.Events.Count == 0)
            return;
        try
        {
            var began = TimeProvider.System.GetTimestamp();
            foreach (var part in batch.Parts())
                await code.ApplyAsync(session.Connection, part, cancellationToken).ConfigureAwait(false);
            var fitting = batch.Events.Count * (s_slice / TimeProvider.System.GetElapsedTime(began));
            _maxEvents = (int)Math.Clamp(fitting, 4, Math.Clamp(2 * batch.Events.Count, _maxEvents, LargestWrite));
        }
        catch (Exception error) when (IsOfTheCode(error))
        {
            session.Rollback();
            session["BEGIN IMMEDIATE"].Run(); // the caller rolls this one back in any case
            if (await batch.FindPoisonAsync(Projection, one => code.ApplyAsync(session.Connection, one, cancellationToken),
                IsOfTheCode).ConfigureAwait(false) is { } poison)
                throw poison;
            throw;
        }
    }

    private static bool IsOfTheCode(Exception error) => SqliteErrors.Within(error) is { } sqlite
        ? SqliteErrors.IsRefusal(sqlite)
        : error is not (PoisonEventException or OperationCanceledException) && !TransientErrors.IsOutage(error);
}
