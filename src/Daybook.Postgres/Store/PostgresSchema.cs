using System.Globalization;
using System.Text;
using Daybook.Postgres.Schema;

namespace Daybook.Postgres.Store;

/// <summary>The SQL that creates and migrates a book's schemas, for teams that apply migrations themselves.</summary>
public static class PostgresSchema
{
    private static readonly Func<SchemaName, string>[] s_formats = [StoreTables.Format1];

    /// <summary>The version number of the database layout that this release of Daybook writes.</summary>
    public static int Format => s_formats.Length;

    /// <summary>
    /// Returns a SQL script that creates or upgrades Daybook's tables. It skips what is already there, so it can run before every deploy.
    /// </summary>
    /// <remarks>It omits the tables for read models and encryption keys, which the application creates in their schemas.</remarks>
    /// <param name="schema">The value of <see cref="PostgresOptions.Schema"/>.</param>
    /// <param name="role">The application's role, which the script grants what it needs; null if that role runs the script.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a name is not valid.</exception>
    public static string Script(string schema = "daybook", string? role = null)
    {
        if (!SchemaName.IsValid(schema))
            throw new DaybookException(ErrorCode.InvalidArgument, $"The schema is '{schema}'; {SchemaName.Rule}.");
        if (role is not null && (role.Length == 0 || Identifier.IsTooLong(role) || role.Any(char.IsControl)))
            throw new DaybookException(ErrorCode.InvalidArgument, "The role must have 1 to 63 bytes and no control characters.");
        var names = new PostgresOptions { Schema = schema };
        var (store, models, keys) = (names.StoreSchema, new SchemaName(schema), new SchemaName(names.KeysSchema));
        var script = $"""
            -- The schemas of the Daybook book '{schema}', format {Format}.
            {Migration(store)};

            do $$ begin
            {Create(models)}
            {Create(keys)}
            end $$;

            """;
        return (role is null ? script : script + Grants(store, $"{models}, {keys}", Identifier.Quoted(role))).ReplaceLineEndings("\n");
    }

    /// <summary>One statement that migrates the store. Concurrent processes wait for each other.</summary>
    internal static string Migration(SchemaName store)
    {
        var sql = new StringBuilder($"""
            do $migration$ begin
            perform set_config('synchronous_commit', 'on', true);
            perform pg_advisory_xact_lock(hashtextextended('daybook schema {store.Name}', 0));
            {Create(store)}
            create table if not exists {store}.store_format (number integer primary key, applied_at timestamptz not null default now());

            """);
        for (var format = 1; format <= Format; format++)
        {
            sql.Append(CultureInfo.InvariantCulture, $"""

                if not exists (select from {store}.store_format where number = {format}) then
                {s_formats[format - 1](store)}

                insert into {store}.store_format (number) values ({format});
                end if;

                """);
        }
        return sql.Append("end $migration$").ToString();
    }

    // "create schema if not exists" needs the right to create schemas even if this one exists.
    private static string Create(SchemaName schema) =>
        $"if not exists (select from pg_namespace where nspname = '{schema.Name}') then create schema {schema}; end if;";

    private static string Grants(SchemaName store, string others, string role) => $"""

        grant usage on schema {store} to {role};
        grant select, insert, update, delete on all tables in schema {store} to {role};
        grant usage, update on all sequences in schema {store} to {role};
        grant execute on all functions in schema {store} to {role};
        grant usage, create on schema {others} to {role};

        """;
}
