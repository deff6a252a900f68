using Daybook.Coordination;
using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Store;

/// <summary>A session of this process, which testifies after a change of server.</summary>
internal interface ITestifyingSession
{
    Guid Id { get; }

    /// <summary>Whether it has asked for a partition, and never had one.</summary>
    bool HasOnlyWaited { get; }

    /// <summary>The leases that are valid now, so that no other process can have taken them on the former server.</summary>
    string[] Valid { get; }

    /// <summary>The leases that were valid when the server announced its shutdown, and are still held.</summary>
    string[] ValidAtShutdown { get; }

    /// <summary>The number of its last acknowledged renewal.</summary>
    long Beat { get; }

    /// <summary>Notes that the server has said that it is shutting down.</summary>
    void NoteShutdown();
}

/// <summary>A session that was running when the server's data was last written, and what it has said about the server since.</summary>
/// <param name="Process">The name of its process.</param>
/// <param name="IsOwner">Whether it holds the lease of a partition.</param>
/// <param name="HasConfirmed">Whether it has found its acknowledged writes on this server.</param>
/// <param name="IsUncontested">Whether it also knows that no other process took its partitions on the former server.</param>
internal sealed record Testimony(string Process, bool IsOwner, bool HasConfirmed, bool IsUncontested)
{
    /// <summary>Begins the keys of confirmations in <c>records</c>. The session and the state of the server follow, and the value lists
    /// the uncontested leases.</summary>
    internal const string Prefix = "~confirmed/";

    /// <summary>Begins the names of the leases of partitions.</summary>
    internal const string Partitions = "partitions/";

    /// <summary>A session that had expired by the time of the latest renewal counts only if it still owns a partition.</summary>
    internal static Statement<Testimony> Query(SchemaName schema, ServerFacts facts) => new($"""
        select s.holder, o.names is not null, c.key is not null,
            coalesce(o.names <@ string_to_array(convert_from(c.value, 'UTF8'), ' '), false)
        from {schema}.sessions s left join {schema}.records c on c.key = '{Prefix}' || s.id || '/' || md5($1),
            lateral (select array_agg(name collate "default") as names from {schema}.leases
                where session = s.id and starts_with(name, '{Partitions}')) o
        where o.names is not null or c.key is not null or s.renewed_at + s.lease_time >= (select max(renewed_at) from {schema}.sessions)
        """, Read, facts.State);

    /// <summary>Records a session's confirmation. A process that has no row in <c>sessions</c> has nothing to confirm. A shutdown
    /// counts only if the data reaches up to it, as in a planned switchover: the former server may have started again.</summary>
    internal static Statement<int> Confirm(SchemaName schema, ServerFacts facts, ITestifyingSession session) => new($"""
        insert into {schema}.records select '{Prefix}' || id || '/' || md5($2),
            convert_to(concat_ws(' ', $3::text, case when beat >= $5 then $4::text end), 'UTF8'), 0
        from {schema}.sessions where id = $1 on conflict do nothing
        """, _ => 0, session.Id, facts.State, string.Join(' ', session.Valid), string.Join(' ', session.ValidAtShutdown), session.Beat)
    {
        Writes = true,
        Guard = facts.State,
    };

    private static Testimony Read(NpgsqlDataReader row)
    {
        var (name, _) = RunningProcess.Parse(row.GetString(0));
        return new(name, row.GetBoolean(1), row.GetBoolean(2), row.GetBoolean(3));
    }
}
