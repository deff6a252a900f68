using Daybook.Postgres.Schema;

namespace Daybook.Postgres.Store;

/// <summary>The tables and functions of each format of the store. A released format never changes.</summary>
internal static class StoreTables
{
    internal static string Format1(SchemaName schema) =>
        string.Join("\n\n", Server(schema), Coordination(schema), LedgerTables.Sql(schema));

    private static string Server(SchemaName schema) => $"""
        -- One row: the server that the book was last written on.
        create table {schema}.server (
            one boolean primary key default true check (one),
            history uuid not null default gen_random_uuid(), -- changes when an operator accepts a loss
            system bigint, -- the cluster's system identifier; null until the book is first opened
            timeline bigint,
            synchronous boolean not null default false, -- whether the server had synchronous standbys
            previous_timeline bigint,
            forked_at bigint, -- the WAL position up to which this timeline has the previous one
            lost boolean not null default false, -- a process has found an acknowledged write missing
            flushes bigint not null default 0
        );
        insert into {schema}.server default values;

        -- Changes whenever a process must check the server again.
        create function {schema}.state() returns text language plpgsql stable as $$
        begin
            return (select concat_ws(' ', history, lost, extract(epoch from pg_postmaster_start_time()), current_setting('fsync'),
                current_setting('synchronous_standby_names') <> '', (select max(number) from {schema}.store_format)) from {schema}.server);
        end $$;

        -- The columns are null on a server that does not report its WAL.
        create function {schema}.wal(out system bigint, out timeline bigint, out written bigint, out replayed bigint)
        language plpgsql as $$
        begin
            select system_identifier, ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint,
                pg_current_wal_insert_lsn() - '0/0', pg_last_wal_replay_lsn() - '0/0'
            into system, timeline, written, replayed from pg_control_system();
        exception when feature_not_supported or object_not_in_prerequisite_state or insufficient_privilege or undefined_function then
            null;
        end $$;

        -- Ends every write: makes its commit synchronous, and fails it unless the server is the one that the process has checked.
        -- Returns the WAL position if the transaction has written.
        create function {schema}.guard(expected text) returns bigint language plpgsql as $$
        begin
            if expected <> '' and expected is distinct from {schema}.state() then
                raise exception using errcode = '{StoreErrors.ServerChanged}', message = 'the server or its settings have changed';
            end if;
            if pg_current_xact_id_if_assigned() is null then
                return null;
            end if;
            if current_setting('synchronous_commit') not in ('on', 'remote_apply') then
                perform set_config('synchronous_commit', 'on', true);
            end if;
            perform set_config('client_min_messages', 'warning', true); -- an unconfirmed commit is reported only by a warning
            begin
                return pg_current_wal_insert_lsn() - '0/0';
            exception when feature_not_supported or object_not_in_prerequisite_state or insufficient_privilege or undefined_function then
                return null;
            end;
        end $$;
        """;

    private static string Coordination(SchemaName schema) => $"""
        -- Sequences, so that a record or lease that is deleted and created again repeats no number.
        create sequence {schema}.versions;
        create sequence {schema}.epochs;

        create table {schema}.records (key text collate "C" primary key, value bytea not null, version bigint not null);

        -- One row for each process that holds or waits for a lease.
        create table {schema}.sessions (
            id uuid primary key, beat bigint not null, holder text not null, lease_time interval not null, renewed_at timestamptz not null
        ) with (fillfactor = 20);

        create table {schema}.leases (
            name text collate "C" primary key, session uuid not null references {schema}.sessions on delete cascade, epoch bigint not null
        );

        -- Renews a session, releases its leases except the held ones, acquires the wanted ones that are free, and returns who has both.
        create function {schema}.renew(
            p_session uuid, p_beat bigint, p_holder text, p_lease_time interval, p_held text[], p_wanted text[],
            p_expired uuid[], p_expired_beats bigint[],
            out names text[], out epochs bigint[], out sessions uuid[], out beats bigint[], out lease_times interval[])
        language plpgsql as $$
        begin
            insert into {schema}.sessions as s values (p_session, p_beat, p_holder, p_lease_time, now())
            on conflict (id) do update set beat = p_beat, renewed_at = now() where s.beat < p_beat;
            if not found then
                return; -- a later renewal has overtaken this one, and nobody waits for it
            end if;
            if cardinality(p_held) + cardinality(p_wanted) = 0 then
                delete from {schema}.sessions where id = p_session;
                return;
            end if;
            delete from {schema}.leases where session = p_session and name <> all (p_held);
            if cardinality(p_wanted) > 0 then
                -- A locked session is being renewed. One that is a week old held only leases that nobody wants.
                delete from {schema}.sessions where id in (
                    select id from {schema}.sessions
                    where (id, beat) in (select * from unnest(p_expired, p_expired_beats)) or renewed_at < now() - interval '7 days'
                    for update skip locked);
                insert into {schema}.leases select w, p_session, 0 from unnest(p_wanted) w
                where not exists (select from {schema}.leases where name = w) order by w on conflict do nothing;
                -- Only now that the lease is won is the next epoch certain to exceed that of every earlier holder.
                update {schema}.leases set epoch = nextval('{schema}.epochs') where session = p_session and epoch = 0;
            end if;
            select array_agg(name), array_agg(epoch), array_agg(id), array_agg(beat), array_agg(lease_time)
            into names, epochs, sessions, beats, lease_times
            from {schema}.leases l join {schema}.sessions s on s.id = l.session where name = any (p_held || p_wanted);
        end $$;
        """;
}
