using Daybook.Postgres.Builds;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;
using NpgsqlTypes;

namespace Daybook.Postgres.Events;

/// <summary>One build of the events table. It does not share transactions, because its many indexes would delay the other read models.
/// </summary>
internal sealed class EventsTarget(PostgresDatabase database, BuildKey build) : IProjectionTarget
{
    /// <summary>Selects the rows of <see cref="WithRows"/>.</summary>
    internal const string Given = $"unnest($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14) as given ({EventRow.Columns})";

    private const string SequenceColumn = "sequence text collate \"C\"";
    private const string Key = "partition, position, stream, version";

    private static readonly string[] s_keyColumns =
        ["partition integer not null", "position bigint not null", "stream text collate \"C\" not null", "version bigint not null"];

    private static readonly string[] s_indexes =
    [
        "(stream, version)", "(time)", "(type, time)", "(command_id)", "(correlation_id) where correlation_id is not null",
        "(tenant, time) where tenant is not null", "using gin (tags jsonb_path_ops) where tags is not null", "(sequence)",
    ];

    public BuildKey Build => build;

    public string Kind => ProjectionKind.Table;

    public string Shape => $"events table ({EventRow.FirstColumns})";

    public string Table { get; } = BuildKey.Qualified(database.Schema, build.Table);

    /// <summary>The table of the build's <see cref="TableMark"/>s.</summary>
    internal string Marks { get; } = BuildKey.Qualified(database.Schema, build.MarksTable);

    public async ValueTask CreateAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        string[] statements =
        [
            $"""
            create table {Table} (
                {string.Join(", ", s_keyColumns)}, type text collate "C" not null, time timestamptz not null, tenant text collate "C",
                command_id uuid not null, transaction_id text collate "C" not null, correlation_id text collate "C",
                causation_id text collate "C", tags jsonb, body jsonb, {SequenceColumn}, primary key ({Key}))
            """,
            $"alter table {Table} alter body set statistics 0", // samples are slow to take, and would keep redacted values
            .. s_indexes.Select(index => $"create index on {Table} {index}"),
            $"create table {Marks} (partition integer, kind text, name text, value text, primary key (partition, kind, name, value))",
            .. build.IsShadow ? [ShadowEvents.Create(database.Schema, build, s_keyColumns, Key)] : Array.Empty<string>(),
        ];
        foreach (var statement in statements)
            await connection.ExecuteAsync(statement, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Adds the column that a table of 0.4.0 lacks. The view of the version stays as it is: after a rollback, 0.4.0 could not
    /// replace one with more columns.</summary>
    public async ValueTask UpgradeAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (await connection.ScalarAsync("select 1 from pg_attribute where attrelid = to_regclass($1) and attname = 'sequence'",
            cancellationToken, Table).ConfigureAwait(false) is not null)
            return;
        var view = BuildKey.Qualified(database.Schema, build.ShownView);
        await connection.LockAsync(ProjectionVersions.LockOf(database.Schema, build.Projection.Name), cancellationToken)
            .ConfigureAwait(false);
        var isShown = await connection.ScalarAsync(
            "select 1 from pg_rewrite r join pg_depend on objid = r.oid where ev_class = to_regclass($1) and refobjid = to_regclass($2)",
            cancellationToken, view, Table).ConfigureAwait(false) is not null;
        string[] statements =
        [
            "set local lock_timeout = '1s'", // new readers queue behind the lock, and the runner tries again
            $"lock table {(isShown ? view : Table)}",
            $"alter table {Table} add column if not exists {SequenceColumn}",
        ];
        foreach (var statement in statements)
            await connection.ExecuteAsync(statement, cancellationToken).ConfigureAwait(false);
        if (isShown)
            await BuildViews.ShowAsync(connection, database.Schema, build, cancellationToken).ConfigureAwait(false);
    }

    public IPartitionFold NewFold() => new EventsFold(this);

    public Refold NewRefold(PostgresDatabase database) => new BuildRebuild(database, build);

    public IProjectionTarget Of(BuildKey other) => new EventsTarget(database, other);

    /// <summary>A statement whose first parameters are an array for each column.</summary>
    internal static NpgsqlBatchCommand WithRows(string sql, IReadOnlyList<EventRow> rows)
    {
        return new(sql)
        {
            Parameters =
            {
                Column(NpgsqlDbType.Integer, row => row.Position.Partition.Value),
                Column(NpgsqlDbType.Bigint, row => row.Position.Offset.Value),
                Column(NpgsqlDbType.Text, row => row.Stream), Column(NpgsqlDbType.Bigint, row => row.Version),
                Column(NpgsqlDbType.Text, row => row.Type), Column(NpgsqlDbType.TimestampTz, row => row.Time),
                Column(NpgsqlDbType.Text, row => row.Tenant), Column(NpgsqlDbType.Uuid, row => row.CommandId),
                Column(NpgsqlDbType.Text, row => row.TransactionId), Column(NpgsqlDbType.Text, row => row.CorrelationId),
                Column(NpgsqlDbType.Text, row => row.CausationId), Column(NpgsqlDbType.Jsonb, row => row.Tags),
                Column(NpgsqlDbType.Jsonb, row => row.Body), Column(NpgsqlDbType.Text, row => row.Sequence),
            },
        };

        NpgsqlParameter<List<T>> Column<T>(NpgsqlDbType type, Func<EventRow, T> value) =>
            new() { TypedValue = [.. rows.Select(value)], NpgsqlDbType = NpgsqlDbType.Array | type };
    }

    /// <summary>A statement whose parameters are the partition, and arrays of the kinds, names and values.</summary>
    internal static NpgsqlBatchCommand WithMarks(string sql, PartitionId partition, IReadOnlyCollection<TableMark> marks) => new(sql)
    {
        Parameters =
        {
            new NpgsqlParameter<int> { TypedValue = partition.Value },
            new NpgsqlParameter<string[]> { TypedValue = [.. marks.Select(mark => mark.Kind)] },
            new NpgsqlParameter<string[]> { TypedValue = [.. marks.Select(mark => mark.Name)] },
            new NpgsqlParameter<string[]> { TypedValue = [.. marks.Select(mark => mark.Value)] },
        },
    };

    internal NpgsqlBatchCommand Insert(IReadOnlyList<EventRow> rows, string onConflict = "") =>
        WithRows($"insert into {Table} ({EventRow.Columns}) select * from {Given} {onConflict}", rows);

    internal NpgsqlBatchCommand AddMarks(PartitionId partition, IReadOnlyCollection<TableMark> marks) =>
        WithMarks($"insert into {Marks} select $1, * from unnest($2, $3, $4) on conflict do nothing", partition, marks);
}
