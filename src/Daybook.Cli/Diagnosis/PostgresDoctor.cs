using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Cli.Diagnosis;

/// <summary>Checks that read models can be kept in a database.</summary>
internal static class PostgresDoctor
{
    public static async Task RunAsync(Checkup checkup, string connection, CancellationToken cancellationToken)
    {
        if (!await checkup.RunAsync("PostgreSQL", () => ExamineAsync(connection, cancellationToken)).ConfigureAwait(false))
            return;
        await checkup.RunAsync("connections", async () =>
        {
            await using var source = NpgsqlDataSource.Create(connection);
            await using var opened = await source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
            return await CompareAsync(opened, PoolPlan.SizeOf(new(connection)), cancellationToken).ConfigureAwait(false);
        }).ConfigureAwait(false);
    }

    /// <summary>The connections in use may be those of the application, so they are only reported.</summary>
    /// <exception cref="DaybookException">The server's limit is too low for even one process.</exception>
    public static async Task<string> CompareAsync(NpgsqlConnection connection, int budget, CancellationToken cancellationToken)
    {
        var room = (await connection.QueryAsync(ServerRoom.Query, row => ServerRoom.Read(budget, row), cancellationToken)
            .ConfigureAwait(false))[0];
        return room.Allowed >= budget ? room.ToString() : throw new DaybookException(ErrorCode.InvalidArgument, $"{room}.");
    }

    private static async Task<string> ExamineAsync(string connection, CancellationToken cancellationToken)
    {
        await using var source = NpgsqlDataSource.Create(connection);
        await using var command = source.CreateCommand(
            "SELECT current_setting('server_version'), has_database_privilege(current_database(), 'CREATE'), current_user, " +
            "current_database()");
        await using var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        return reader.GetBoolean(1)
            ? $"version {reader.GetString(0)}, and '{reader.GetString(2)}' may create schemas"
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{reader.GetString(2)}' may not create schemas. Run: GRANT CREATE ON DATABASE \"{reader.GetString(3)}\" TO " +
                $"\"{reader.GetString(2)}\"");
    }
}
