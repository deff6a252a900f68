using Npgsql;
using NpgsqlTypes;

namespace Daybook.Postgres.Watching;

/// <summary>Runs the statements of <see cref="TransactionWatch"/>. They write nothing, so they never wait for a standby.</summary>
internal sealed class ActivitySurvey(WatchedSchemas schemas, TimeSpan patience)
{
    /// <summary>How long a look takes at least.</summary>
    internal static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(250);

    private readonly int _timeout = (int)Math.Clamp(patience.TotalSeconds, 3, 15);

    /// <summary>Shows for one beat that the tickets are alive, and looks at the other transactions.</summary>
    /// <returns>The suspects, and who holds the locks that this book waits for; null if it waits for none.</returns>
    internal async Task<(List<Sighting> Found, string? Holders)> RunAsync(NpgsqlConnection connection, int[] tickets)
    {
        await using var batch = new NpgsqlBatch(connection) { Timeout = _timeout };
        batch.BatchCommands.Add(TransactionMarks.Mark(schemas.All[0], ticket: 0, liftsTimeouts: true));
        batch.BatchCommands.Add(Command(ActivitySql.ShowAlive, tickets, Beat.TotalSeconds));
        batch.BatchCommands.Add(Command(ActivitySql.Suspects, schemas.All, schemas.LockNames, schemas.Store ?? "", tickets));
        batch.BatchCommands.Add(Command(ActivitySql.LockHolders, schemas.All, schemas.LockNames, schemas.Store ?? ""));
        await using var rows = await batch.ExecuteReaderAsync().ConfigureAwait(false);
        await rows.NextResultAsync().ConfigureAwait(false);
        await rows.NextResultAsync().ConfigureAwait(false);
        var found = new List<Sighting>();
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            var suspect = new Suspect(rows.GetInt32(0), rows.GetInt64(1), rows.GetFieldValue<long?>(2));
            found.Add(new(suspect, TimeSpan.FromSeconds(rows.GetDouble(3)), rows.GetBoolean(4)));
        }
        await rows.NextResultAsync().ConfigureAwait(false);
        await rows.ReadAsync().ConfigureAwait(false);
        return (found, rows.IsDBNull(0) ? null : rows.GetString(0));
    }

    /// <returns>False if the transaction has ended or moved on meanwhile.</returns>
    internal async Task<bool> TerminateAsync(NpgsqlConnection connection, Suspect suspect)
    {
        var terminate = Command(ActivitySql.Terminate, suspect.Backend, suspect.Began);
        terminate.Parameters.Add(new() { Value = (object?)suspect.StalledAt ?? DBNull.Value, NpgsqlDbType = NpgsqlDbType.Bigint });
        await using var batch = new NpgsqlBatch(connection) { Timeout = _timeout, BatchCommands = { terminate } };
        return await batch.ExecuteScalarAsync().ConfigureAwait(false) is true;
    }

    private static NpgsqlBatchCommand Command(string sql, params object[] parameters)
    {
        var command = new NpgsqlBatchCommand(sql);
        foreach (var value in parameters)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }
}
