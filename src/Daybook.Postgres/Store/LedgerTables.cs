using Daybook.Postgres.Schema;

namespace Daybook.Postgres.Store;

/// <summary>The tables and functions of the ledger store, as format 1 of the schema creates them.</summary>
internal static class LedgerTables
{
    /// <summary>Raised by <c>append_entries</c>: a ledger of the group is closed or deleted.</summary>
    internal const string Ended = "DB010";

    /// <summary>Raised by <c>append_entries</c>: a ledger of the group lacks entries that were acknowledged.</summary>
    internal const string Regressed = "DB011";

    internal static string Sql(SchemaName schema) => string.Join("\n\n", Tables(schema), Append(schema), Purge(schema));

    private static string Tables(SchemaName schema) => $"""
        -- One row. Unlike a sequence, it makes ledgers visible in the order of their ids.
        create table {schema}.ledger_ids (
            single boolean primary key default true check (single),
            next bigint not null
        );
        insert into {schema}.ledger_ids (next) values (0);

        -- Every append updates "last". Free space in the page and no index on it keep those updates heap-only.
        create table {schema}.ledgers (
            id bigint primary key,
            token uuid not null,
            metadata bytea not null,
            closed boolean not null default false,
            last bigint not null default -1
        ) with (fillfactor = 20);

        -- A row holds the entries from "first" to "last", each preceded by its length.
        create table {schema}.entries (
            ledger bigint not null,
            first bigint not null,
            last bigint not null,
            checksum integer not null,
            data bytea not null,
            primary key (ledger, last)
        );

        -- Deleted ledgers whose entries from "next" on are still stored.
        create table {schema}.deleted_ledgers (
            id bigint primary key,
            next bigint not null default 0
        );

        do $body$ begin
            execute $sql$ alter table {schema}.entries alter data set compression lz4 $sql$;
        exception when syntax_error or feature_not_supported then
            null; -- PostgreSQL 13, or a server built without lz4
        end $body$;
        """;

    // A function, because its plans are cached by the server: a pooler in transaction mode may not support prepared statements.
    private static string Append(SchemaName schema) => $"""
        -- Appends to all ledgers of a group or to none. Repeating a call that has committed stores nothing twice.
        create function {schema}.append_entries(
            ids bigint[], tokens uuid[], befores bigint[], afters bigint[],
            row_ledgers bigint[], firsts bigint[], lasts bigint[], checksums integer[], starts integer[], sizes integer[], bytes bytea)
        returns void language plpgsql set plan_cache_mode = force_generic_plan set enable_seqscan = off as $body$
        declare
            moved integer;
        begin
            update {schema}.ledgers l set last = g.after
            from unnest(ids, tokens, befores, afters) g(id, token, before, after)
            where l.id = any(ids) and l.id = g.id and l.token = g.token and (l.last = g.before and not l.closed or l.last = g.after);
            get diagnostics moved = row_count;
            if moved < cardinality(ids) then
                if exists (select from unnest(ids, tokens, befores) g(id, token, before) join {schema}.ledgers l using (id, token)
                           where l.last < g.before) then
                    raise exception 'a ledger lacks acknowledged entries' using errcode = '{Regressed}';
                end if;
                raise exception 'a ledger was fenced or deleted' using errcode = '{Ended}';
            end if;
            insert into {schema}.entries (ledger, first, last, checksum, data)
            select e.ledger, e.first, e.last, e.checksum, substring(bytes from e.start + 1 for e.size)
            from unnest(row_ledgers, firsts, lasts, checksums, starts, sizes) e(ledger, first, last, checksum, start, size)
            where not exists (select from {schema}.entries s where s.ledger = row_ledgers[1] and s.last = lasts[1]);
        end $body$;
        """;

    private static string Purge(SchemaName schema) => $"""
        -- Removes one slice of the entries of a deleted ledger. Returns false when there is nothing left to do.
        create function {schema}.purge_entries(max_rows integer, max_bytes integer) returns boolean language plpgsql as $body$
        declare
            gone record;
            through bigint;
        begin
            select d.id, d.next into gone from {schema}.deleted_ledgers d order by d.id limit 1 for update skip locked;
            if not found then
                return false;
            end if;
            select max(s.last) into through
            from (select last, sum(octet_length(data)) over (order by last) - octet_length(data) as before from {schema}.entries
                  where ledger = gone.id and last >= gone.next order by last limit max_rows) s
            where s.before < max_bytes;
            if through is null then
                delete from {schema}.deleted_ledgers where id = gone.id;
            else
                delete from {schema}.entries where ledger = gone.id and last between gone.next and through;
                update {schema}.deleted_ledgers set next = through + 1 where id = gone.id;
            end if;
            return true;
        end $body$;
        """;
}
