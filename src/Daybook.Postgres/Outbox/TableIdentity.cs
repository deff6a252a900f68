namespace Daybook.Postgres.Outbox;

/// <summary>Tells tables apart across servers, databases and schemas. The EF Core package compiles this file too.</summary>
internal static class TableIdentity
{
    /// <param name="parameter">The placeholder for the table's name.</param>
    public static string Query(string parameter) =>
        $"select concat_ws('/', extract(epoch from pg_postmaster_start_time()), current_database(), to_regclass({parameter})::oid)";
}
