using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;
using NpgsqlTypes;

namespace Daybook.Postgres.Builds;

/// <summary>
/// Publishes in the schema the progress, lag and errors of this node's projections. It writes only the rows that have changed, or else one
/// row as a sign of life for all that carry the same node. The node gets a new mark when it leaves rows behind, so that those fall silent.
/// </summary>
internal sealed class RunBoard(PostgresDatabase database, string node, TimeProvider time)
{
    private const string Key = "projection, version, build, partition";
    private const string Values = "epoch, node, state, head, rate, head_rate, error, parked_at, parked_event, skipped";

    private readonly long _began = time.GetTimestamp();
    private readonly Dictionary<(ProjectionId, int, PartitionId), (RateMeter Applied, RateMeter Head)> _rates = [];

    // An overtaken node must not overwrite its successor's row, nor recreate one that was dropped.
    private readonly string _publish =
        $"""
        with reported as (
        select n.projection, n.version, n.build, n.partition, c.epoch, $5::text as node, n.state, n.head, n.rate, n.head_rate,
            n.error, n.parked_at, n.parked_event, n.skipped
        from unnest($1, $2, $3, $4, $6, $7, $8, $9, $10, $11, $12, $13, $14)
            as n (projection, version, build, partition, epoch, state, head, rate, head_rate, error, parked_at, parked_event, skipped)
        join {database.Schema}.checkpoints c on c.projection = n.projection and c.version = n.version and c.build = n.build
            and c.partition = n.partition and (c.epoch <= n.epoch or n.state = 'Stopped')),
        published as (
        insert into {database.Schema}.runs as r ({Key}, {Values})
        (select * from reported except select {Key}, {Values} from {database.Schema}.runs order by {Key})
        on conflict ({Key}) do update set epoch = excluded.epoch, node = excluded.node,
            state = excluded.state, head = excluded.head, rate = excluded.rate, head_rate = excluded.head_rate, error = excluded.error,
            parked_at = excluded.parked_at, parked_event = excluded.parked_event, skipped = excluded.skipped, seen_at = now()
        where r.epoch <= excluded.epoch or (excluded.state = 'Stopped'
            and (select max(seen_at) from {database.Schema}.runs o where o.node = r.node) < now() - interval '3 seconds')
        returning 1),
        alive as (
        update {database.Schema}.runs set seen_at = now() where node = $5 and not exists (select from published)
            and ({Key}) = (select {Key} from {database.Schema}.runs where node = $5 order by {Key} limit 1))
        {MarkQuery(database.Schema, 15)}
        """;

    private HashSet<(ProjectionId, int, PartitionId)> _keys = [];
    private string? _node;
    private List<object> _published = [];
    private bool _hasSkipped;

    /// <summary>The qualified names of the relations whose loss changes the mark.</summary>
    internal string[] Watched { get; set; } = [];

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
        await NameNodeAsync(connection, runs, cancellationToken).ConfigureAwait(false);
        return (string?)(runs.Count == 0
            ? await connection.ScalarAsync(MarkQuery(database.Schema, 1), cancellationToken, (object)Watched).ConfigureAwait(false)
            : await WriteAsync(connection, runs, rates, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>The rows of a node, each with the time of its node's last report.</summary>
    internal static string Rows(SchemaName schema) =>
        $"(select *, max(seen_at) over (partition by node) as heard_at from {schema}.runs)";

    /// <summary>A node reports every second. After this many, it counts as silent.</summary>
    internal const int SilentSeconds = 10;

    /// <summary>The SQL condition for one of the <see cref="Rows"/> whose node is not silent.</summary>
    internal static string IsLive(string row) => $"{row}.heard_at > now() - interval '{SilentSeconds} seconds'";

    private static string MarkQuery(SchemaName schema, int watched) => $"""
        select md5(concat(
            (select array_agg(b order by projection, version, build) from {schema}.builds b),
            (select array_agg(build order by name, version) from {schema}.projections),
            array({StoredVersions.Contested(schema)}),
            array(select to_regclass(name)::oid from unnest(${watched}::text[]) name),
            (select sum(stop_at) from {schema}.checkpoints),
            (select array_agg(number order by number) from {schema}.orders where done_at is null)))
        """;

    private static object Shown(ProjectionStatus s) =>
        (s.Projection, s.Build, s.Partition, s.Epoch, s.State, s.Checkpoint, s.Head, s.Problem, s.Skipped);

    /// <summary>Rows that are left behind keep the old mark, and the time at which they were left.</summary>
    private async Task NameNodeAsync(NpgsqlConnection connection, List<ProjectionStatus> runs, CancellationToken cancellationToken)
    {
        var keys = runs.Select(s => (s.Projection, s.Build, s.Partition)).ToHashSet();
        if (_node is not null && !keys.IsSupersetOf(_keys))
        {
            await connection.ExecuteAsync(
                $"update {database.Schema}.runs set seen_at = now() where ({Key}) in " +
                $"(select {Key} from {database.Schema}.runs where node = $1 for update skip locked)",
                cancellationToken, _node).ConfigureAwait(false);
            _node = null;
        }
        (_node, _keys) = (_node ?? $"{node} #{database.Options.Scheduler.NewId():N}", keys);
    }

    private async Task<object?> WriteAsync(NpgsqlConnection connection, List<ProjectionStatus> runs,
        List<(double Applied, double Head)> rates, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(_publish, connection);
        Add(command, NpgsqlDbType.Text, runs.ConvertAll(s => s.Projection.Name));
        Add(command, NpgsqlDbType.Integer, runs.ConvertAll(s => s.Projection.Version));
        Add(command, NpgsqlDbType.Integer, runs.ConvertAll(s => s.Build));
        Add(command, NpgsqlDbType.Integer, runs.ConvertAll(s => s.Partition.Value));
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = _node! });
        Add(command, NpgsqlDbType.Bigint, runs.ConvertAll(s => s.Epoch.Value));
        Add(command, NpgsqlDbType.Text, runs.ConvertAll(s => s.State.ToString()));
        Add(command, NpgsqlDbType.Bigint, runs.ConvertAll(s => s.Head.Value));
        Add(command, NpgsqlDbType.Double, rates.ConvertAll(r => r.Applied));
        Add(command, NpgsqlDbType.Double, rates.ConvertAll(r => r.Head));
        Add(command, NpgsqlDbType.Text, runs.ConvertAll(s => StorableText.Cleaned(s.Problem)));
        Add(command, NpgsqlDbType.Bigint, runs.ConvertAll(s => (s.ParkedAt ?? s.RetryingAt)?.Position.Offset.Value));
        Add(command, NpgsqlDbType.Text, runs.ConvertAll(s => (s.ParkedAt ?? s.RetryingAt) is { } at ? ShadowEvents.Describe(at) : null));
        Add(command, NpgsqlDbType.Integer, runs.ConvertAll(s => s.Skipped));
        command.Parameters.Add(new NpgsqlParameter<string[]> { TypedValue = Watched });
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
        // A rate approaches zero without reaching it, and each change would be written.
        return (Math.Round(meters.Applied.PerSecond, status.State == ProjectionState.Running ? 0 : 2), Math.Round(meters.Head.PerSecond));
    }

    private static void Add<T>(NpgsqlCommand command, NpgsqlDbType type, List<T> values) =>
        command.Parameters.Add(new NpgsqlParameter<List<T>> { TypedValue = values, NpgsqlDbType = NpgsqlDbType.Array | type });
}
