using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Events;

/// <summary>Revises the rows of one build of the events table.</summary>
internal sealed class PostgresEventRows(PostgresDatabase database, EventsTarget target) : IEventRows
{
    public ValueTask<(List<TableMark> Marks, JournalOffset? First)> ReadAsync(PartitionId partition, CancellationToken cancellationToken) =>
        database.InTransactionAsync(
            isDurable: false,
            async connection =>
            {
                var first = await connection.ScalarAsync(
                    $"select position from {target.Table} where partition = $1 order by partition, position limit 1",
                    cancellationToken, partition.Value).ConfigureAwait(false);
                var marks = await connection.QueryAsync(
                    $"select kind, name, value from {target.Marks} where partition = $1",
                    row => new TableMark(row.GetString(0), row.GetString(1), row.GetString(2)), cancellationToken, partition.Value)
                    .ConfigureAwait(false);
                return (marks, first is long offset ? new JournalOffset(offset) : default(JournalOffset?));
            },
            cancellationToken, target.Build.Projection.Name);

    public async ValueTask ReviseAsync(TableRevision revision, CancellationToken cancellationToken) => await database.InTransactionAsync(
        isDurable: true,
        async connection =>
        {
            await CheckAsync(connection, revision, cancellationToken).ConfigureAwait(false);
            await using var writes = new NpgsqlBatch(connection)
            {
                BatchCommands =
                {
                    new("set local enable_nestloop to off"), // with old statistics, it would compare each row with each
                    DeleteOthers(revision),
                    target.Insert(revision.Rows, "on conflict do nothing"),
                    target.AddMarks(revision.Partition, revision.Added),
                },
            };
            return await writes.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        },
        cancellationToken, target.Build.Projection.Name).ConfigureAwait(false);

    /// <summary>Revisions are durable, and the files are the server's.</summary>
    public ValueTask ScrubAsync(bool isThorough) => ValueTask.CompletedTask;

    private async Task CheckAsync(NpgsqlConnection connection, TableRevision revision, CancellationToken cancellationToken)
    {
        var (projection, build) = (target.Build.Projection, target.Build.Number);
        // The table comes first, as when a build is dropped.
        await connection.ExecuteAsync($"lock table {target.Table} in row exclusive mode", cancellationToken).ConfigureAwait(false);
        var checkpoint = await connection.QueryAsync(
            $"""
            select epoch, next_offset from {database.Schema}.checkpoints
            where projection = $1 and version = $2 and build = $3 and partition = $4 for share
            """,
            row => (Epoch: new Epoch(row.GetInt64(0)), Next: new JournalOffset(row.GetInt64(1))),
            cancellationToken, projection.Name, projection.Version, build, revision.Partition.Value).ConfigureAwait(false);
        var remove = EventsTarget.WithMarks(
            $"delete from {target.Marks} where partition = $1 and (kind, name, value) in (select * from unnest($2, $3, $4))",
            revision.Partition, revision.Removed);
        var removed = await connection.ExecuteAsync(remove, cancellationToken).ConfigureAwait(false);
        revision.Check(projection, checkpoint.FirstOrDefault().Epoch, checkpoint.FirstOrDefault().Next, removed);
    }

    private NpgsqlBatchCommand DeleteOthers(TableRevision revision)
    {
        var same = EventRow.Columns.Split(", ").Select((name, at) => $"given.{name} {(at < 4 ? "=" : "is not distinct from")} t.{name}");
        var delete = EventsTarget.WithRows(
            $"""
            delete from {target.Table} t where partition = $15 and position >= $16 and position < $17
            and not exists (select from {EventsTarget.Given} where {string.Join(" and ", same)})
            """,
            revision.Rows);
        delete.Parameters.Add(new NpgsqlParameter<int> { TypedValue = revision.Partition.Value });
        delete.Parameters.Add(new NpgsqlParameter<long> { TypedValue = revision.From.Value });
        delete.Parameters.Add(new NpgsqlParameter<long> { TypedValue = revision.To.Value });
        return delete;
    }
}
