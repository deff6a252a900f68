using System.Diagnostics;
#if !BEFORE_0_2_0
using Daybook.Postgres;
#endif
using Npgsql;

namespace Daybook.Releases.Samples;

/// <summary>The schemas of a sample in PostgreSQL, as a file of plain SQL.</summary>
internal static class PostgresDump
{
    public const string Schema = "sample";

    /// <summary>The scratch server that <c>pg_virtualenv</c> has started for the writer. User and password come from its variables
    /// too.</summary>
    public static string Connection => $"Host={Variable("PGHOST")};Port={Variable("PGPORT")};Database={Variable("PGDATABASE")}";

#if !BEFORE_0_2_0
    /// <summary>For a whole book. Scratch servers run without fsync, and a busy machine must not cost the book a lease.</summary>
    public static PostgresOptions OptionsFor(string connection) => new()
    {
        ConnectionString = connection,
        Schema = Schema,
        RequiresFsync = false,
        LeaseTime = TimeSpan.FromMinutes(5),
        Timeout = TimeSpan.FromMinutes(5),
    };
#endif

    public static Task ClearAsync(string connection) =>
        ExecuteAsync(connection, $"drop schema if exists {Schema}, {Schema}_store, {Schema}_keys cascade");

    public static async Task WriteAsync(string file)
    {
        string[] arguments = ["--schema", $"{Schema}*", "--inserts", "--no-owner", "--no-privileges", "--file", file];
        using var dump = Process.Start("pg_dump", arguments);
        await dump.WaitForExitAsync();
        if (dump.ExitCode != 0)
            throw new InvalidOperationException($"pg_dump ended with {dump.ExitCode}.");
    }

    /// <summary>Runs a dump, without the commands in it that only <c>psql</c> understands.</summary>
    public static async Task LoadAsync(string connection, string file) =>
        await ExecuteAsync(connection, string.Join('\n', (await File.ReadAllLinesAsync(file)).Where(line => !line.StartsWith('\\'))));

    /// <returns>The first value of the result; null for none.</returns>
    public static async Task<object?> ExecuteAsync(string connection, string sql)
    {
        await using var source = NpgsqlDataSource.Create(connection);
        await using var command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }

    private static string Variable(string name) => Environment.GetEnvironmentVariable(name)
        ?? throw new InvalidOperationException($"{name} is not set. Run this by tests/Releases/add-release.sh, which starts a server.");
}
