using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;
using NpgsqlTypes;

namespace Daybook.Postgres.Builds;

/// <summary>Publishes in the schema the progress, lag and errors of this node's projections.</summary>
internal sealed class RunBoard(SchemaName schema, string node, TimeProvider time)
{
    private readonly long _began = time.GetTimestamp();
    private readonly Dictionary<(ProjectionId, int, PartitionId), (RateMeter Applied, RateMeter Head)> _rates = [];

    // An overtaken node must not overwrite its successor's row, nor recreate one that was dropped.
    private readonly string _publish =
        $"""
        with published as (
        insert into {schema}.runs as r
            (projection, version, build, partition, epoch, node, state, head, rate, head_rate, error, parked_at, parked_event, skipped)
        select n.projection, n.version, n.build, n.partition, c.epoch, $5, n.state, n.head, n.rate, n.head_rate,
            n.error, n.parked_at, n.parked_event, n.skipped
        from unnest($1, $2, $3, $4, $6, $7, $8, $9, $10, $11, $12, $13, $14)
            as n (projection, version, build, partition, epoch, state, head, rate, head_rate, error, parked_at, parked_event, skipped)
        join {schema}.checkpoints c on c.projection = n.projection and c.version = n.version and c.build = n.build
            and c.partition = n.partition and (c.epoch <= n.epoch or n.state = 'Stopped')
        on conflict (projection, version, build, partition) do update set epoch = excluded.epoch, node = excluded.node,
            state = excluded.state, head = excluded.head, rate = excluded.rate, head_rate = excluded.head_rate, error = excluded.error,
            parked_at = excluded.parked_at, parked_event = excluded.parked_event, skipped = excluded.skipped, seen_at = now()
        where r.epoch <= excluded.epoch or (excluded.state = 'Stopped' and r.seen_at < now() - interval '3 seconds'))
        {MarkQuery(schema)}
        """;

    private List<object> _published = [];
    private bool _hasSkipped;

    /// <summary>Publishes the statuses. While they do not change, every other call sends nothing, unless it is forced.</summary>
    /// <returns>A mark that changes with the builds, their limits and the pending orders; null if nothing was sent.</returns>
    internal async Task<string?> PublishAsync(NpgsqlConnection connection, IReadOnlyList<ProjectionStatus> statuses, bool isForced,
        CancellationToken cancellationToken)
    {
        // A run that has not started has nothing to publish, and an overtaken one leaves the row to its successor.
        var runs = statuses.Where(s => s.State != ProjectionState.Starting && s.Code is not (ErrorCode.StaleEpoch or ErrorCode.NotOwner))
            .ToList();
        var (rates, shown) = (runs.ConvertAll(Observe), runs.ConvertAll(Shown));
        _hasSkipped = !isForced && !_hasSkipped && shown.SequenceEqual(_published);
        if (_hasSkipped)
            return null;
        _published = shown;
        return (string?)(runs.Count == 0
            ? await connection.ScalarAsync(MarkQuery(schema), cancellationToken).ConfigureAwait(false)
            : await WriteAsync(connection, runs, rates, cancellationToken).ConfigureAwait(false));
    }

    private static string MarkQuery(SchemaName schema) => $"""
        select md5(concat(
            (select array_agg(b order by projection, version, build) from {schema}.builds b),
            (select array_agg(build order by name, version) from {schema}.projections),
            (select sum(stop_at) from {schema}.checkpoints),
            (select array_agg(number order by number) from {schema}.orders where done_at is null)))
        """;

    private static object Shown(ProjectionStatus s) =>
        (s.Projection, s.Build, s.Partition, s.Epoch, s.State, s.Checkpoint, s.Head, s.Error, s.Skipped);

    private async Task<object?> WriteAsync(NpgsqlConnection connection, List<ProjectionStatus> runs,
        List<(double Applied, double Head)> rates, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(_publish, connection);
        Add(command, NpgsqlDbType.Text, runs.ConvertAll(s => s.Projection.Name));
        Add(command, NpgsqlDbType.Integer, runs.ConvertAll(s => s.Projection.Version));
        Add(command, NpgsqlDbType.Integer, runs.ConvertAll(s => s.Build));
        Add(command, NpgsqlDbType.Integer, runs.ConvertAll(s => s.Partition.Value));
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = node });
        Add(command, NpgsqlDbType.Bigint, runs.ConvertAll(s => s.Epoch.Value));
        Add(command, NpgsqlDbType.Text, runs.ConvertAll(s => s.State.ToString()));
        Add(command, NpgsqlDbType.Bigint, runs.ConvertAll(s => s.Head.Value));
        Add(command, NpgsqlDbType.Double, rates.ConvertAll(r => r.Applied));
        Add(command, NpgsqlDbType.Double, rates.ConvertAll(r => r.Head));
        Add(command, NpgsqlDbType.Text, runs.ConvertAll(s => StorableText.Cleaned(s.Error)));
        Add(command, NpgsqlDbType.Bigint, runs.ConvertAll(s => (s.ParkedAt ?? s.RetryingAt)?.Position.Offset.Value));
        Add(command, NpgsqlDbType.Text, runs.ConvertAll(s => (s.ParkedAt ?? s.RetryingAt) is { } at ? ShadowEvents.Describe(at) : null));
        Add(command, NpgsqlDbType.Integer, runs.ConvertAll(s => s.Skipped));
        return await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
    }

    private (double Applied, double Head) Observe(ProjectionStatus status)
    {
        var key = (status.Projection, status.Build, status.Partition);
        if (!_rates.TryGetValue(key, out var meters))
            _rates.Add(key, meters = (new RateMeter(), new RateMeter()));
        var at = time.GetElapsedTime(_began);
        meters.Applied.Observe(at, status.Checkpoint.Value);
        meters.Head.Observe(at, status.Head.Value);
        return (meters.Applied.PerSecond, meters.Head.PerSecond);
    }

    private static void Add<T>(NpgsqlCommand command, NpgsqlDbType type, List<T> values) =>
        command.Parameters.Add(new NpgsqlParameter<List<T>> { TypedValue = values, NpgsqlDbType = NpgsqlDbType.Array | type });
}
