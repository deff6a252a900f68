using Daybook.Postgres.Schema;
using Daybook.Postgres.Watching;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Builds;

/// <summary>Carries out operators' orders for projections that run on this node. One node takes and answers each order.</summary>
internal sealed class OrderDesk(SchemaName schema, ProjectionHost host, TransactionWatch watch)
{
    internal const string Skip = "skip";
    internal const string Retry = "retry";

    private sealed record Order(long Number, string Verb, ProjectionId Projection, int Build, PartitionId Partition, long? Position)
    {
        internal bool IsFor(ProjectionStatus run) =>
            run.Projection == Projection && run.Build == Build && run.Partition == Partition && run.State != ProjectionState.Stopped;
    }

    /// <returns>Whether there were pending orders.</returns>
    internal async Task<bool> CarryOutAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var pending = await PendingAsync(connection, cancellationToken).ConfigureAwait(false);
        foreach (var order in pending)
        {
            if (!host.Runs.Any(order.IsFor))
                continue;
            await using var transaction = await connection.BeginMarkedAsync(cancellationToken).ConfigureAwait(false);
            if (await connection.ScalarAsync(
                $"select number from {schema}.orders where number = $1 and done_at is null for update skip locked", cancellationToken,
                order.Number).ConfigureAwait(false) is null)
            {
                watch.Request(); // the node that has taken it may be dead
                continue;
            }
            var error = CarryOut(order);
            await connection.ExecuteAsync(
                $"update {schema}.orders set done_at = clock_timestamp(), error = nullif($2, '') where number = $1",
                cancellationToken, order.Number, error ?? "").ConfigureAwait(false);
            if (error is null)
                await connection.ExecuteAsync(
                    $"""
                    update {schema}.runs set state = 'Starting', error = null, parked_at = null, parked_event = null
                    where projection = $1 and version = $2 and build = $3 and partition = $4
                    """,
                    cancellationToken, order.Projection.Name, order.Projection.Version, order.Build,
                    order.Partition.Value).ConfigureAwait(false);
            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        }
        return pending.Count > 0;
    }

    private string? CarryOut(Order order)
    {
        try
        {
            host.Resume(order.Projection.Name, order.Build, order.Partition,
                order.Verb == Skip ? new JournalOffset(order.Position!.Value) : null);
            return null;
        }
        catch (DaybookException refused)
        {
            return StorableText.Cleaned(refused.Message);
        }
    }

    private Task<List<Order>> PendingAsync(NpgsqlConnection connection, CancellationToken cancellationToken) => connection.QueryAsync(
        $"select number, verb, projection, version, build, partition, position from {schema}.orders where done_at is null order by number",
        row => new Order(row.GetInt64(0), row.GetString(1), new ProjectionId(row.GetString(2), row.GetInt32(3)), row.GetInt32(4),
            new PartitionId(row.GetInt32(5)), row.IsDBNull(6) ? null : row.GetInt64(6)),
        cancellationToken);
}
