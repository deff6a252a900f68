using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Writing;

/// <summary>The statements on events that operators made a build or a reaction skip.</summary>
internal sealed class SkipCommands(BuildKey build, PostgresDatabase database)
{
    private readonly string _add =
        $"insert into {database.Schema}.skips (projection, version, build, partition, position, stream, stream_version, event) " +
        "values ($1, $2, $3, $4, $5, $6, $7, $8) on conflict do nothing";

    private readonly string _count = $"select count(*) from {database.Schema}.skips where projection = $1 and version = $2 and build = " +
        "$3 and partition = $4";

    private readonly string _countAll =
        $"select partition, count(*)::integer from {database.Schema}.skips " +
        "where projection = $1 and version = $2 and build = $3 and partition < $4 group by partition";

    internal NpgsqlBatchCommand Add(RecordedEvent skipped)
    {
        var command = new NpgsqlBatchCommand(_add);
        foreach (var value in (object[])[
            .. Key(skipped.Position.Partition), skipped.Position.Offset.Value, Text(skipped.Stream.Value), skipped.Version.Value,
            Text(ShadowEvents.Describe(skipped))])
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }

    internal async Task<int> CountAsync(NpgsqlConnection connection, PartitionId partition, CancellationToken cancellationToken) =>
        (int)(long)(await connection.ScalarAsync(_count, cancellationToken, Key(partition)).ConfigureAwait(false))!;

    /// <returns>The number of skipped events of each partition.</returns>
    internal async Task<int[]> CountAllAsync(NpgsqlConnection connection, int partitions, CancellationToken cancellationToken)
    {
        var counts = new int[partitions];
        var rows = await connection.QueryAsync(
            _countAll, row => (row.GetInt32(0), row.GetInt32(1)), cancellationToken,
            build.Projection.Name, build.Projection.Version, build.Number, partitions).ConfigureAwait(false);
        foreach (var (partition, count) in rows)
            counts[partition] = count;
        return counts;
    }

    private object[] Key(PartitionId partition) => [build.Projection.Name, build.Projection.Version, build.Number, partition.Value];

    private static string Text(string value) => value.Replace('\0', ' ');
}
