using Daybook.Postgres.Schema;

namespace Daybook.Postgres.Roles;

/// <summary>
/// Keeps the objects of a schema with one owner, whichever login creates them. PostgreSQL makes the creator the owner, and only members of
/// the owner can alter or drop an object.
/// </summary>
/// <remarks>
/// The owner of the schema's first Daybook table records who that is. For a new schema it is the role through which the login may create
/// tables there. Existing objects are never changed. The transaction keeps the login's role, because that may have rights of its own.
/// </remarks>
internal static class SharedOwner
{
    /// <summary>What to add to an error about missing rights.</summary>
    internal const string Remedy = "If another login created the tables, make both members of one role, and run REASSIGN OWNED BY that " +
        "login TO the role";

    private const string Database = "(select oid from pg_database where datname = current_database())";

    /// <summary>The schema's owner if the login is a member of it; otherwise the only role of the login that was granted CREATE.</summary>
    private const string Granted = """
        case when pg_has_role(n.nspowner, 'usage') then n.nspowner else (
            select min(grantee::bigint)::oid from aclexplode(n.nspacl)
            where privilege_type = 'CREATE' and (grantee = 0 or pg_has_role(grantee, 'usage')) having count(distinct grantee) = 1) end
        """;

    /// <summary>What the login owns and this transaction may have created. A schema goes before its tables, and those before views.
    /// </summary>
    private const string Recent = $"""
        select d.objid, (pg_identify_object(d.classid, d.objid, 0)).identity, c.relkind, c.relnamespace, k.word, k.defaults,
            pg_current_xact_id()::text::bigint + age(pg_current_xact_id()::xid) - age(d.xmin) as creator
        from pg_shdepend d left join pg_class c on d.classid = 'pg_class'::regclass and c.oid = d.objid
        join (values ('pg_namespace', false, 'schema', 'n', 0), ('pg_class', false, 'table', 'r', 1),
            ('pg_class', true, 'sequence', 'S', 2), ('pg_proc', false, 'routine', 'f', 2), ('pg_type', false, 'type', 'T', 2),
            ('pg_statistic_ext', false, 'statistics', '', 2)) k (catalog, is_sequence, word, defaults, turn)
            on d.classid = k.catalog::regclass and k.is_sequence = (c.relkind is not distinct from 'S')
        where d.refclassid = 'pg_authid'::regclass and d.refobjid = login and d.deptype = 'o' and d.dbid = {Database}
            and age(d.xmin) <= age(pg_current_xact_id()::xid) and c.relpersistence is distinct from 't'
            and not exists (select from pg_depend e where e.classid = d.classid and e.objid = d.objid and e.deptype = 'e')
        order by k.turn, c.relkind in ('v', 'm'), d.objid
        """;

    /// <summary>A view reads with its owner's rights.</summary>
    private const string IsUnreadable = """
        made.relkind in ('v', 'm') and exists (
            select from pg_rewrite w join pg_depend e on e.classid = 'pg_rewrite'::regclass and e.objid = w.oid
            where w.ev_class = made.objid and case when e.refclassid = 'pg_class'::regclass and e.refobjid <> made.objid
                then not has_table_privilege(heir, e.refobjid, 'select') end)
        """;

    /// <summary>A query for the role that owns the schema's objects. It has no row if that is the login itself.</summary>
    internal static string Query(string schema) => $"""
        select oid from pg_roles where rolname <> current_user and not starts_with(rolname, 'pg_') and oid = (
            select case when exists (
                select from pg_shdepend where dbid = {Database} and classid = 'pg_class'::regclass and objid = c.oid and deptype = 'o'
                    and xmin = pg_current_xact_id_if_assigned()::xid) then {Granted} else c.relowner end
            from pg_namespace n join pg_class c on c.relnamespace = n.oid and c.relname in ('format', 'store_format', 'subject_keys')
            where n.nspname = '{schema.Replace("'", "''", StringComparison.Ordinal)}' order by c.oid limit 1)
            and pg_has_role(oid, 'usage')
        """;

    /// <summary>
    /// The statement that gives that role what the open transaction has created, with the role's default privileges. An object that the
    /// role may not own, such as a table in a schema where it lacks CREATE, stays with the login.
    /// </summary>
    internal static string HandOver(string schema) => Scripts.Block($"""
        declare
            login oid := (select oid from pg_roles where rolname = current_user);
            heir oid;
            made record;
            given record;
        begin
            if pg_current_xact_id_if_assigned() is null or not exists (
                select from pg_shdepend where refclassid = 'pg_authid'::regclass and refobjid = login and deptype = 'o') then
                return;
            end if;
            heir := ({Query(schema)});
            if heir is null then
                return;
            end if;
            for made in {Recent} loop
                begin
                    -- A row that is visible although its transaction has not committed belongs to this one.
                    continue when pg_xact_status(made.creator::text::xid8) is distinct from 'in progress';
                    continue when {IsUnreadable};
                    execute format('alter %s %s owner to %s', made.word, made.identity, heir::regrole);
                    for given in select a.* from pg_default_acl, aclexplode(defaclacl) a
                        where defaclrole = heir and defaclobjtype::text = made.defaults and defaclnamespace in (0, made.relnamespace) loop
                        execute format('grant %s on %s %s to %s', given.privilege_type, made.word, made.identity,
                            {ViewGrants.Grantee("given")});
                    end loop;
                exception when others then
                    raise log 'Daybook cannot give % to the role %: %', made.identity, heir::regrole, sqlerrm;
                end;
            end loop;
        end
        """);
}
