using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Subjects;

/// <summary>
/// Writes the table of keys into a new file, without old row versions. <c>VACUUM</c> cannot do that: it keeps the versions that any open
/// snapshot might see, even with <c>FULL</c>, and does not overwrite the space that it frees.
/// </summary>
internal static class KeyTableRewrite
{
    /// <summary>Other processes wait behind the request for the lock, and give up on the store after a few seconds.</summary>
    private const string LockTimeout = "2s";

    /// <summary>Rewrites the table in the open transaction, which is read committed and has locked it.</summary>
    internal static async Task RunAsync(NpgsqlConnection connection, string table, CancellationToken cancellationToken)
    {
        using var rows = new MemoryStream();
        var export = await connection.BeginRawBinaryCopyAsync($"copy {table} to stdout (format binary)", cancellationToken)
            .ConfigureAwait(false);
        await using (export.ConfigureAwait(false))
            await export.CopyToAsync(rows, cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync($"truncate {table}", cancellationToken).ConfigureAwait(false);
        // Frozen rows are visible to every snapshot. Otherwise a dump that began earlier would find the table empty.
        var import = await connection.BeginRawBinaryCopyAsync($"copy {table} from stdin (format binary, freeze)", cancellationToken)
            .ConfigureAwait(false);
        await using (import.ConfigureAwait(false))
            await import.WriteAsync(rows.GetBuffer().AsMemory(0, (int)rows.Length), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Locks the table until the end of the transaction. Call it before changing a row that others may wait for.</summary>
    /// <exception cref="DaybookException">The role may not truncate the table, or another session keeps it locked.</exception>
    internal static async Task LockAsync(NpgsqlConnection connection, string table, CancellationToken cancellationToken)
    {
        if (await connection.ScalarAsync("select has_table_privilege($1, 'truncate')", cancellationToken, table).ConfigureAwait(false)
            is false)
            throw new DaybookException(ErrorCode.StoreFailed,
                $"Nothing was erased, because the role lacks the TRUNCATE privilege on {table}. Grant it, or set RewritesTable to false.");
        try
        {
            await connection.ExecuteAsync($"set local lock_timeout to '{LockTimeout}'", cancellationToken).ConfigureAwait(false);
            await connection.ExecuteAsync($"lock table {table} in access exclusive mode", cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.LockNotAvailable)
        {
            throw new DaybookException(ErrorCode.Unavailable,
                $"Nothing was erased, because another session, such as a dump, is using {table}. Try again when it has finished.", e);
        }
    }
}
