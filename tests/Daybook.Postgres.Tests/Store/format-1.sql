-- The schemas of the Daybook book 'daybook', format 1.
do $migration$ begin
perform set_config('synchronous_commit', 'on', true);
perform pg_advisory_xact_lock(hashtextextended('daybook schema daybook_store', 0));
if not exists (select from pg_namespace where nspname = 'daybook_store') then create schema "daybook_store"; end if;
create table if not exists "daybook_store".store_format (number integer primary key, applied_at timestamptz not null default now());

if not exists (select from "daybook_store".store_format where number = 1) then
-- One row: the server that the book was last written on.
create table "daybook_store".server (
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
insert into "daybook_store".server default values;

-- Changes whenever a process must check the server again.
create function "daybook_store".state() returns text language plpgsql stable as $$
begin
    return (select concat_ws(' ', history, lost, extract(epoch from pg_postmaster_start_time()), current_setting('fsync'),
        current_setting('synchronous_standby_names') <> '', (select max(number) from "daybook_store".store_format)) from "daybook_store".server);
end $$;

-- The columns are null on a server that does not report its WAL.
create function "daybook_store".wal(out system bigint, out timeline bigint, out written bigint, out replayed bigint)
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
create function "daybook_store".guard(expected text) returns bigint language plpgsql as $$
begin
    if expected <> '' and expected is distinct from "daybook_store".state() then
        raise exception using errcode = 'DB020', message = 'the server or its settings have changed';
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

-- Sequences, so that a record or lease that is deleted and created again repeats no number.
create sequence "daybook_store".versions;
create sequence "daybook_store".epochs;

create table "daybook_store".records (key text collate "C" primary key, value bytea not null, version bigint not null);

-- One row for each process that holds or waits for a lease.
create table "daybook_store".sessions (
    id uuid primary key, beat bigint not null, holder text not null, lease_time interval not null, renewed_at timestamptz not null
) with (fillfactor = 20);

create table "daybook_store".leases (
    name text collate "C" primary key, session uuid not null references "daybook_store".sessions on delete cascade, epoch bigint not null
);

-- Renews a session, releases its leases except the held ones, acquires the wanted ones that are free, and returns who has both.
create function "daybook_store".renew(
    p_session uuid, p_beat bigint, p_holder text, p_lease_time interval, p_held text[], p_wanted text[],
    p_expired uuid[], p_expired_beats bigint[],
    out names text[], out epochs bigint[], out sessions uuid[], out beats bigint[], out lease_times interval[])
language plpgsql as $$
begin
    insert into "daybook_store".sessions as s values (p_session, p_beat, p_holder, p_lease_time, now())
    on conflict (id) do update set beat = p_beat, renewed_at = now() where s.beat < p_beat;
    if not found then
        return; -- a later renewal has overtaken this one, and nobody waits for it
    end if;
    if cardinality(p_held) + cardinality(p_wanted) = 0 then
        delete from "daybook_store".sessions where id = p_session;
        return;
    end if;
    delete from "daybook_store".leases where session = p_session and name <> all (p_held);
    if cardinality(p_wanted) > 0 then
        -- A locked session is being renewed. One that is a week old held only leases that nobody wants.
        delete from "daybook_store".sessions where id in (
            select id from "daybook_store".sessions
            where (id, beat) in (select * from unnest(p_expired, p_expired_beats)) or renewed_at < now() - interval '7 days'
            for update skip locked);
        insert into "daybook_store".leases select w, p_session, 0 from unnest(p_wanted) w
        where not exists (select from "daybook_store".leases where name = w) order by w on conflict do nothing;
        -- Only now that the lease is won is the next epoch certain to exceed that of every earlier holder.
        update "daybook_store".leases set epoch = nextval('"daybook_store".epochs') where session = p_session and epoch = 0;
    end if;
    select array_agg(name), array_agg(epoch), array_agg(id), array_agg(beat), array_agg(lease_time)
    into names, epochs, sessions, beats, lease_times
    from "daybook_store".leases l join "daybook_store".sessions s on s.id = l.session where name = any (p_held || p_wanted);
end $$;

-- One row. Unlike a sequence, it makes ledgers visible in the order of their ids.
create table "daybook_store".ledger_ids (
    single boolean primary key default true check (single),
    next bigint not null
);
insert into "daybook_store".ledger_ids (next) values (0);

-- Every append updates "last". Free space in the page and no index on it keep those updates heap-only.
create table "daybook_store".ledgers (
    id bigint primary key,
    token uuid not null,
    metadata bytea not null,
    closed boolean not null default false,
    last bigint not null default -1
) with (fillfactor = 20);

-- A row holds the entries from "first" to "last", each preceded by its length.
create table "daybook_store".entries (
    ledger bigint not null,
    first bigint not null,
    last bigint not null,
    checksum integer not null,
    data bytea not null,
    primary key (ledger, last)
);

-- Deleted ledgers whose entries from "next" on are still stored.
create table "daybook_store".deleted_ledgers (
    id bigint primary key,
    next bigint not null default 0
);

do $body$ begin
    execute $sql$ alter table "daybook_store".entries alter data set compression lz4 $sql$;
exception when syntax_error or feature_not_supported then
    null; -- PostgreSQL 13, or a server built without lz4
end $body$;

-- Appends to all ledgers of a group or to none. Repeating a call that has committed stores nothing twice.
create function "daybook_store".append_entries(
    ids bigint[], tokens uuid[], befores bigint[], afters bigint[],
    row_ledgers bigint[], firsts bigint[], lasts bigint[], checksums integer[], starts integer[], sizes integer[], bytes bytea)
returns void language plpgsql set plan_cache_mode = force_generic_plan set enable_seqscan = off as $body$
declare
    moved integer;
begin
    update "daybook_store".ledgers l set last = g.after
    from unnest(ids, tokens, befores, afters) g(id, token, before, after)
    where l.id = any(ids) and l.id = g.id and l.token = g.token and (l.last = g.before and not l.closed or l.last = g.after);
    get diagnostics moved = row_count;
    if moved < cardinality(ids) then
        if exists (select from unnest(ids, tokens, befores) g(id, token, before) join "daybook_store".ledgers l using (id, token)
                   where l.last < g.before) then
            raise exception 'a ledger lacks acknowledged entries' using errcode = 'DB011';
        end if;
        raise exception 'a ledger was fenced or deleted' using errcode = 'DB010';
    end if;
    insert into "daybook_store".entries (ledger, first, last, checksum, data)
    select e.ledger, e.first, e.last, e.checksum, substring(bytes from e.start + 1 for e.size)
    from unnest(row_ledgers, firsts, lasts, checksums, starts, sizes) e(ledger, first, last, checksum, start, size)
    where not exists (select from "daybook_store".entries s where s.ledger = row_ledgers[1] and s.last = lasts[1]);
end $body$;

-- Removes one slice of the entries of a deleted ledger. Returns false when there is nothing left to do.
create function "daybook_store".purge_entries(max_rows integer, max_bytes integer) returns boolean language plpgsql as $body$
declare
    gone record;
    through bigint;
begin
    select d.id, d.next into gone from "daybook_store".deleted_ledgers d order by d.id limit 1 for update skip locked;
    if not found then
        return false;
    end if;
    select max(s.last) into through
    from (select last, sum(octet_length(data)) over (order by last) - octet_length(data) as before from "daybook_store".entries
          where ledger = gone.id and last >= gone.next order by last limit max_rows) s
    where s.before < max_bytes;
    if through is null then
        delete from "daybook_store".deleted_ledgers where id = gone.id;
    else
        delete from "daybook_store".entries where ledger = gone.id and last between gone.next and through;
        update "daybook_store".deleted_ledgers set next = through + 1 where id = gone.id;
    end if;
    return true;
end $body$;

insert into "daybook_store".store_format (number) values (1);
end if;
end $migration$;

do $$ begin
if not exists (select from pg_namespace where nspname = 'daybook') then create schema "daybook"; end if;
if not exists (select from pg_namespace where nspname = 'daybook_keys') then create schema "daybook_keys"; end if;
end $$;

grant usage on schema "daybook_store" to "app";
grant select, insert, update, delete on all tables in schema "daybook_store" to "app";
grant usage, update on all sequences in schema "daybook_store" to "app";
grant execute on all functions in schema "daybook_store" to "app";
grant usage, create on schema "daybook", "daybook_keys" to "app";
