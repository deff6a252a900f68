using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Store;

/// <summary>A cluster and one line of its history. Promoting a standby starts a new timeline. Both are null where unknown.</summary>
internal readonly record struct Lineage(long? System, long? Timeline);

/// <summary>What a server is, next to what the table <c>server</c> recorded about the one that the book was last written on.</summary>
internal sealed record ServerFacts
{
    /// <summary>The result of the function <c>state</c>.</summary>
    internal string State { get; init; } = "";

    internal int Format { get; init; }

    internal bool IsReadOnly { get; init; }

    internal bool Fsyncs { get; init; }

    /// <summary>The tables that the user may not write; null if there are none.</summary>
    internal string? Forbidden { get; init; }

    internal Lineage Lineage { get; init; }

    internal bool IsSynchronous { get; init; }

    /// <summary>The end of the WAL.</summary>
    internal long? Written { get; init; }

    /// <summary>How much WAL the server had replayed when it was promoted; null after a clean restart.</summary>
    internal long? Replayed { get; init; }

    internal Guid History { get; init; }

    internal Lineage Recorded { get; init; }

    internal bool WasSynchronous { get; init; }

    internal long? PreviousTimeline { get; init; }

    internal long? ForkedAt { get; init; }

    internal bool IsLost { get; init; }

    /// <summary>Whether the book was last written on another cluster or timeline.</summary>
    internal bool HasMoved => Recorded.System is not null && Lineage.System is not null && Recorded != Lineage;

    internal static Statement<ServerFacts> Query(SchemaName schema) => new($"""
        select {schema}.state(), (select max(number) from {schema}.store_format),
            current_setting('transaction_read_only')::boolean, current_setting('fsync')::boolean,
            (select string_agg(relname, ', ' order by relname) from pg_class
             where relnamespace = $1::regnamespace and relkind = 'r' and relname <> 'store_format' and not
                (has_table_privilege(oid, 'insert') and has_table_privilege(oid, 'update') and has_table_privilege(oid, 'delete'))),
            w.system, w.timeline, current_setting('synchronous_standby_names') <> '', w.written, w.replayed,
            s.history, s.system, s.timeline, s.synchronous, s.previous_timeline, s.forked_at, s.lost
        from {schema}.server s, {schema}.wal() w
        """, Read, schema.ToString());

    /// <summary>Records this server as the book's, unless the book was stopped or the server has changed meanwhile.</summary>
    internal Statement<int> Adopt(SchemaName schema) => new($"""
        update {schema}.server s set system = w.system, timeline = w.timeline,
            synchronous = current_setting('synchronous_standby_names') <> '',
            previous_timeline = case when s.timeline = w.timeline then s.previous_timeline else s.timeline end,
            forked_at = case when s.timeline = w.timeline then s.forked_at else w.replayed end
        from {schema}.wal() w
        """, _ => 0) { Writes = true, Guard = State };

    private static ServerFacts Read(NpgsqlDataReader row) => new()
    {
        State = row.GetString(0),
        Format = row.GetInt32(1),
        IsReadOnly = row.GetBoolean(2),
        Fsyncs = row.GetBoolean(3),
        Forbidden = row.IsDBNull(4) ? null : row.GetString(4),
        Lineage = new(row.GetFieldValue<long?>(5), row.GetFieldValue<long?>(6)),
        IsSynchronous = row.GetBoolean(7),
        Written = row.GetFieldValue<long?>(8),
        Replayed = row.GetFieldValue<long?>(9),
        History = row.GetGuid(10),
        Recorded = new(row.GetFieldValue<long?>(11), row.GetFieldValue<long?>(12)),
        WasSynchronous = row.GetBoolean(13),
        PreviousTimeline = row.GetFieldValue<long?>(14),
        ForkedAt = row.GetFieldValue<long?>(15),
        IsLost = row.GetBoolean(16),
    };
}
