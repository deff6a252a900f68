using System.Text.RegularExpressions;
using Npgsql;

namespace Daybook.Postgres.Schema;

/// <summary>What the code that creates a raw projection's tables has done. Tables are given by their ids.</summary>
/// <param name="Created">The new tables.</param>
/// <param name="Found">The tables that <c>create table if not exists</c> has skipped.</param>
/// <param name="HasWritten">Whether it has created or changed any table.</param>
internal sealed partial record RawSetup(long[] Created, long[] Found, bool HasWritten)
{
    private const string Tables = "select oid::bigint from pg_class where relkind in ('r', 'p') and relpersistence <> 't' " +
        "and not relispartition and relnamespace <> 'pg_catalog'::regnamespace";

    private const string Written = $"{Tables} and oid in (select relation from pg_locks " +
        "where pid = pg_backend_pid() and mode in ('AccessExclusiveLock', 'RowExclusiveLock'))";

    /// <summary>Runs that code in the open transaction. Its locks tell its tables from those that other sessions create meanwhile.
    /// </summary>
    internal static async Task<RawSetup> RunAsync(NpgsqlConnection connection, Func<ValueTask> create, CancellationToken token)
    {
        Task<List<long>> IdsAsync(string sql, params object[] values) => connection.QueryAsync(sql, row => row.GetInt64(0), token, values);
        var (before, own) = (await IdsAsync(Tables).ConfigureAwait(false), await IdsAsync(Written).ConfigureAwait(false));
        var skipped = await SkippedByAsync(connection, create, token).ConfigureAwait(false);
        var written = (await IdsAsync(Written).ConfigureAwait(false)).Except(own).ToList();
        var named = await IdsAsync($"{Tables} and relname::text = any($1) and has_table_privilege(oid, 'select')", (object)skipped)
            .ConfigureAwait(false);
        return new([.. written.Except(before)], [.. named.Intersect(before)], written.Count > 0);
    }

    /// <summary>The tables that the open transaction has written to, except some.</summary>
    internal static Task<List<string>> WrittenAsync(NpgsqlConnection connection, string[] except, CancellationToken token) =>
        connection.QueryAsync(
            $"select id::oid::regclass::text from ({Written} except select to_regclass(name)::oid::bigint from unnest($1) name) w (id)",
            row => row.GetString(0), token, (object)except);

    /// <summary>For a version without checkpoints, which gets all events. It may have lost them with its schema.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: its tables may still have their effects.</exception>
    internal async Task RequireEmptyAsync(NpgsqlConnection connection, BuildKey build, bool wasStored, CancellationToken token)
    {
        var tables = await connection.QueryAsync(
            "select id::oid::regclass::text from unnest($1) id", row => row.GetString(0), token, Found).ConfigureAwait(false);
        foreach (var table in tables)
        {
            if (await connection.ScalarAsync($"select exists (select from {table})", token).ConfigureAwait(false) is true)
                throw Refusal(build, $"its table {table} has rows. Drop or empty all its tables. If the rows are not the projection's, " +
                    "do not create that table in the projection");
        }
        if (wasStored && !HasWritten && tables.Count == 0)
            throw Refusal(build, "it neither creates nor empties its tables. Empty them, and restart the application");
    }

    private static DaybookException Refusal(BuildKey build, string why) => new(ErrorCode.Unavailable,
        $"Projection {build} has no checkpoints, and may apply events twice, because {why}.");

    /// <summary>The server names a skipped table only in the text of a notice.</summary>
    private static async Task<string[]> SkippedByAsync(NpgsqlConnection connection, Func<ValueTask> create, CancellationToken token)
    {
        var names = new List<string>();
        await connection.ExecuteAsync("set local client_min_messages = notice", token).ConfigureAwait(false);
        connection.Notice += Note;
        try
        {
            await create().ConfigureAwait(false);
            return [.. names];
        }
        finally
        {
            connection.Notice -= Note;
        }

        void Note(object sender, NpgsqlNoticeEventArgs e)
        {
            if (e.Notice.SqlState == PostgresErrorCodes.DuplicateTable)
                names.Add(Quoted().Match(e.Notice.MessageText).Groups[1].Value.Trim());
        }
    }

    /// <summary>The quotation marks depend on the server's language.</summary>
    [GeneratedRegex(@"[""\p{Pi}\p{Pf}\u201E](.+)[""\p{Pi}\p{Pf}]")]
    private static partial Regex Quoted();
}
