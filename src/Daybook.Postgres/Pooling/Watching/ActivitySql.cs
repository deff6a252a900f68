using static System.FormattableString;
using static Daybook.Postgres.Watching.TransactionMarks;

namespace Daybook.Postgres.Watching;

/// <summary>The SQL that finds and ends abandoned transactions. A role sees the details of its own sessions, and may end them.</summary>
internal static class ActivitySql
{
    /// <summary>A backend that waits for a synchronous standby has committed. Ending it would publish a commit that is not replicated.
    /// The backend must also still be in the same transaction, and an unmarked one at the same message.</summary>
    internal static readonly string Terminate = $"""
        select pg_terminate_backend(pid) from pg_stat_activity
        where pid = $1 and {Micros("xact_start")} = $2 and ($3 is null or {Micros("state_change")} = $3)
            and wait_event is distinct from 'SyncRep'
        """;

    /// <summary>The locks end with the statement, so they need no session, and a process that dies stops showing its tickets.</summary>
    internal static readonly string ShowAlive =
        Invariant($"select pg_sleep($2) from (select count(pg_advisory_xact_lock_shared({AliveClass}, t)) from unnest($1) t) shown");

    /// <summary>
    /// What each backend has locked, or waits to lock. Parameters: the schemas, the names of their advisory locks, the store's schema.
    /// "Internal" is what only Daybook has a reason to change.
    /// </summary>
    private static readonly string s_held = Invariant($"""
        with locks as materialized (
            select pid, relation, mode, locktype = 'advisory' as advisory, objsubid, classid::bigint as class, objid::bigint as id
            from pg_locks where database = (select oid from pg_database where datname = current_database())),
        kinds as (
            select l.*, n.nspname, advisory and objsubid = 2 as pair,
                n.nspname = $3 or n.nspname is not null
                    and c.relname in ('checkpoints', 'projections', 'builds', 'runs', 'orders', 'format', 'subject_keys')
                or advisory and objsubid = 1 and (class << 32 | id) in (select hashtextextended(k, 0) from unnest($2) k) as internal
            from locks l left join pg_class c on c.oid = l.relation
            left join pg_namespace n on n.oid = c.relnamespace and n.nspname = any($1)),
        held as (
            select pid, max(id) filter (where pair and class = {TicketClass}) as ticket,
                bool_or(pair and class = {SchemaClass} and id in (select hashtext(s) & 4294967295 from unnest($1) s)) as marked,
                bool_or(nspname is not null or internal) as touches, bool_or(internal) as internal,
                bool_or(internal and mode <> 'AccessShareLock') as changes, bool_or(nspname = $3) as in_store
            from kinds group by pid)
        """);

    /// <summary>
    /// A marked transaction is a suspect while no process shows its ticket; the fourth parameter has this process's own. An unmarked one
    /// is a statement that is sent whole, or comes from 0.2.0. It is a suspect while it waits for its client, if it is certainly Daybook's.
    /// The state "active" then means that a batch has arrived in part, which no timeout of the server ends before PostgreSQL 17.
    /// </summary>
    internal static readonly string Suspects = Invariant($"""
        {s_held},
        alive as (
            select id from kinds join pg_stat_activity using (pid)
            where pair and class = {AliveClass} and (wait_event is distinct from 'ClientRead' or xact_start is null)
            union all select unnest($4)),
        blockers as (select unnest(pg_blocking_pids(pid)) as pid from pg_stat_activity where wait_event_type = 'Lock')
        select pid, {Micros("xact_start")}, case when ticket is null then {Micros("state_change")} end,
            case when ticket is null then extract(epoch from clock_timestamp() - state_change) else 0 end::float8,
            coalesce(pid in (select pid from blockers)
                or marked and wait_event_type = 'Client' or in_store and changes and backend_xid is not null and state = 'active', false)
        from pg_stat_activity join held using (pid)
        where pid <> pg_backend_pid() and xact_start < clock_timestamp() - interval '0.5 seconds' and case
            when ticket is not null then marked and ticket not in (select id from alive) and wait_event is distinct from 'SyncRep'
            when wait_event is distinct from 'ClientRead' then false
            when application_name = 'daybook' then internal or touches and state = 'active'
            when state = 'active' then changes and query !~* '\mcopy\M'
            else changes and exists (select from unnest($1) s
                where starts_with(query, 'select "' || s || '".claim($1') or starts_with(query, 'select "' || s || '".advance($1'))
            end
        """);

    /// <summary>Describes the sessions that block this book, beginning with those that are not blocked themselves.</summary>
    internal static readonly string LockHolders = $"""
        {s_held}
        select string_agg(format('backend %s (application %L, user %L)', pid, application_name, usename), ', ') from (
            select pid, application_name, usename from pg_stat_activity
            where pid in (select unnest(pg_blocking_pids(pid)) from pg_stat_activity join held using (pid)
                          where wait_event_type = 'Lock' and (marked or touches))
            order by wait_event_type is not distinct from 'Lock', pid limit 3) holders
        """;

    /// <summary>A time as a number. What Npgsql makes of a timestamp depends on switches that the application sets.</summary>
    private static string Micros(string time) => $"(extract(epoch from {time}) * 1000000)::bigint";
}
