using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Store;

/// <summary>One SQL statement, which runs as a transaction in one round trip.</summary>
/// <param name="Sql">The statement, with positional parameters.</param>
/// <param name="Read">Converts a row of the result.</param>
/// <param name="Parameters">Values, or <see cref="NpgsqlParameter"/> objects.</param>
internal sealed record Statement<T>(string Sql, Func<NpgsqlDataReader, T> Read, params object[] Parameters)
{
    /// <summary>Whether an unknown outcome is an <see cref="InDoubtException"/>.</summary>
    internal bool Writes { get; init; }

    /// <summary>Whether it runs without the <see cref="ServerTimeouts"/>.</summary>
    internal bool IsLong { get; init; }

    /// <summary>The server state that the function <c>guard</c> must find before the commit. Empty to only make the commit synchronous;
    /// null for no guard.</summary>
    internal string? Guard { get; init; }

    /// <summary>Whether the statement calls <c>guard</c> itself, with one more parameter, as the last column of its only row. That saves a
    /// statement.</summary>
    internal bool CallsGuard { get; init; }

    internal async Task<List<T>> ExecuteAsync(NpgsqlConnection connection, StoreServer server)
    {
        await using var batch = BatchOn(connection, server);
        await using var reader = await batch.ExecuteReaderAsync().ConfigureAwait(false);
        var rows = new List<T>();
        do
        {
            var isGuard = reader.FieldCount > 0 && reader.GetName(reader.FieldCount - 1) == ServerFacts.GuardColumn;
            while (await reader.ReadAsync().ConfigureAwait(false))
            {
                if (!isGuard || CallsGuard)
                    rows.Add(Read(reader));
            }
        }
        while (await reader.NextResultAsync().ConfigureAwait(false));
        await reader.CloseAsync().ConfigureAwait(false); // the commit is known only at the end of the response
        return rows;
    }

    private NpgsqlBatch BatchOn(NpgsqlConnection connection, StoreServer server)
    {
        // Callers stop waiting before this timeout. It only reclaims the connections that they have abandoned.
        var seconds = server.Options.Timeout.TotalSeconds;
        var batch = new NpgsqlBatch(connection) { Timeout = (int)(Writes ? Math.Max(60, 4 * seconds) : seconds + 2) };
        var isExplicit = Writes && server.NeedsIsolationLevel;
        if (isExplicit)
            batch.BatchCommands.Add(Command("begin isolation level read committed"));
        if (IsLong)
            batch.BatchCommands.Add(Command(ServerTimeouts.Lift));
        batch.BatchCommands.Add(Command(Sql, CallsGuard ? [.. Parameters, Guard ?? ""] : Parameters));
        if (Guard is not null && !CallsGuard)
            batch.BatchCommands.Add(Command($"select {ServerFacts.Guard(server.Schema, 1)}", Guard));
        if (isExplicit)
            batch.BatchCommands.Add(Command("commit"));
        return batch;
    }

    private static NpgsqlBatchCommand Command(string sql, params object[] parameters)
    {
        var command = new NpgsqlBatchCommand(sql);
        foreach (var value in parameters) // a parameter object belongs to one command, and a statement may be retried
            command.Parameters.Add(value is NpgsqlParameter typed ? typed.Clone() : new NpgsqlParameter { Value = value });
        return command;
    }
}
