using System.Data;
using Npgsql;

namespace Daybook.Postgres.Schema;

/// <summary>
/// Lifts the timeouts that a server, database or role sets for an application's statements. Work that grows with the data would fail in
/// the same way at every attempt. A server that lacks a setting skips it.
/// </summary>
internal static class ServerTimeouts
{
    /// <summary>A query without rows that lifts them until the transaction ends. It keeps <c>lock_timeout</c>, because a transaction that
    /// waits for a lock can block the application's statements, and may get the lock at the next attempt.</summary>
    internal const string Lift = $"select from unnest(array[{OfWork}]) as setting " +
        "where case when current_setting(setting, true) <> '0' then set_config(setting, '0', true) is null end";

    private const string OfWork = "'statement_timeout', 'transaction_timeout', 'idle_in_transaction_session_timeout'";

    /// <summary>Behind a pooler, which gives its clients a made-up process id, a setting would stay on another client's session.</summary>
    private const string InSession = $"select setting, current_setting(setting) from unnest(array[{OfWork}, 'lock_timeout']) as setting " +
        "where current_setting(setting, true) <> '0' and pg_backend_pid() = $1";

    /// <summary>Runs a statement that cannot be part of a transaction and blocks no reader or writer, for as long as it takes.</summary>
    internal static async Task MaintainAsync(this NpgsqlConnection connection, string sql, CancellationToken cancellationToken)
    {
        var set = await connection.QueryAsync(
            InSession, row => (Name: row.GetString(0), Value: row.GetString(1)), cancellationToken, connection.ProcessID)
            .ConfigureAwait(false);
        try
        {
            await SetAsync(connection, set.ConvertAll(each => (each.Name, "0"))).ConfigureAwait(false);
            await using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = 0 };
            await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (connection.State == ConnectionState.Open) // the session may live on in the application's pool
                await SetAsync(connection, set).ConfigureAwait(false);
        }
    }

    private static Task SetAsync(NpgsqlConnection connection, List<(string Name, string Value)> settings) => settings.Count == 0
        ? Task.CompletedTask
        : connection.ExecuteAsync("select set_config(name, value, false) from unnest($1, $2) as s (name, value)", CancellationToken.None,
            settings.Select(each => each.Name).ToArray(), settings.Select(each => each.Value).ToArray());
}
