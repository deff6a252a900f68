using System.Data;
using System.Runtime.ExceptionServices;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Watching;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Raw;

/// <summary>Passes batches to code that writes by itself, and finds the event at which it throws.</summary>
internal sealed class RawPartitionFold(ProjectionId projection,
    Func<NpgsqlTransaction, ProjectionBatch, CancellationToken, ValueTask> apply) : IPartitionFold
{
    private ProjectionBatch? _batch;

    public void Plan(ProjectionBatch batch, JournalOffset from) => _batch = batch.From(from);

    public async ValueTask FoldAsync(NpgsqlTransaction transaction, CancellationToken cancellationToken)
    {
        if (_batch is not { Events.Count: > 0 } batch)
            return;
        var connection = transaction.Connection!;
        try
        {
            foreach (var part in batch.Parts())
                await apply(transaction, part, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (PostgresErrors.Within(error) is { } passing && !ReferenceEquals(passing, error)
            && !IsOfTheCode(passing))
        {
            ExceptionDispatchInfo.Throw(passing); // such as a conflict that Entity Framework has wrapped; the batch is repeated
        }
        catch (Exception error) when (error is not DaybookException && PostgresErrors.Within(error) is null
            && TransientErrors.IsOutage(error)) // of another system, so the database must not be blamed
        {
            throw new DaybookException(ErrorCode.Unavailable, $"{projection.Label} failed: {ExceptionText.Of(error)}", error);
        }
        catch (Exception error) when (IsOfTheCode(error))
        {
            await connection.ExecuteAsync("rollback", cancellationToken).ConfigureAwait(false);
            if (await BlameAsync(connection, error, cancellationToken).ConfigureAwait(false) is { } poison)
                throw poison;
            throw;
        }
    }

    public IEnumerable<NpgsqlBatchCommand> Writes() => [];

    public async ValueTask<PoisonEventException?> BlameAsync(NpgsqlConnection connection, Exception refused,
        CancellationToken cancellationToken)
    {
        await using var transaction = await connection.BeginMarkedAsync(cancellationToken, isolation: IsolationLevel.RepeatableRead)
            .ConfigureAwait(false);
        return await _batch!.FindPoisonAsync(projection, one => apply(transaction.Inner, one, cancellationToken),
            IsOfTheCode).ConfigureAwait(false);
    }

    public void Clear() => _batch = null;

    // No event is at fault for an outage, or for an error of the connection.
    private static bool IsOfTheCode(Exception error) => !TransientErrors.IsOutage(error) && (PostgresErrors.Within(error) ?? error) switch
    {
        PoisonEventException or OperationCanceledException => false,
        PostgresException { InvariantSeverity: "FATAL" } => false, // the server has ended the session
        NpgsqlException npgsql => npgsql is PostgresException && !TransientErrors.IsOutage(npgsql),
        _ => true,
    };
}
