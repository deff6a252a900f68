using Daybook.Postgres.Schema;
using Daybook.Postgres.Watching;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Events;

/// <summary>Inserts the rows of a batch with one statement.</summary>
internal sealed class EventsFold(EventsTarget target) : IPartitionFold
{
    private ProjectionBatch? _batch;
    private List<EventRow> _rows = [];

    public void Plan(ProjectionBatch batch, JournalOffset from) => (_batch, _rows) = (batch, EventRow.In(batch, from));

    public ValueTask FoldAsync(NpgsqlTransaction transaction, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public IEnumerable<NpgsqlBatchCommand> Writes() =>
        _rows.Count == 0 ? [] : [target.Insert(_rows), target.AddMarks(_batch!.Partition, TableMark.Of(_rows))];

    /// <summary>The server refuses a row only because of its encoding, or of an index or constraint that a user has added.</summary>
    public async ValueTask<PoisonEventException?> BlameAsync(NpgsqlConnection connection, Exception refused,
        CancellationToken cancellationToken)
    {
        await using var transaction = await connection.BeginMarkedAsync(cancellationToken).ConfigureAwait(false);
        foreach (var projected in _batch!.Events.TakeLast(_rows.Count))
        {
            try
            {
                await connection.ExecuteAsync(target.Insert([(EventRow)projected.Body]), cancellationToken).ConfigureAwait(false);
            }
            catch (PostgresException error) when (PostgresErrors.IsBadValue(error))
            {
                return new PoisonEventException(target.Build.Projection.Name, projected.Recorded, new DaybookException(
                    ErrorCode.InvalidArgument, $"its row was rejected with {error.SqlState}: {error.MessageText}", error));
            }
        }
        return null;
    }

    public void Clear() => (_batch, _rows) = (null, []);
}
