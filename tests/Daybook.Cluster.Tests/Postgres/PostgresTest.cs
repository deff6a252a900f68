using Daybook.Cluster.Tests.Books;
using Daybook.Postgres;
using Daybook.Servers.Postgres;
using Npgsql;

namespace Daybook.Cluster.Tests.Postgres;

/// <summary>A test with books of purses in a real PostgreSQL, each in a new schema. The tool needs a server with fsync.</summary>
[Collection(Collection.Name)]
public abstract class PostgresTest(PostgresTest.SharedPostgres shared) : IDisposable
{
    /// <summary>The server trusts everybody, so any password does. No output may contain it.</summary>
    protected const string Password = "open-sesame";

    protected TemporaryFolder Folder { get; } = new();

    private protected PassingLoad Load { get; } = new(seed: 32);

    public void Dispose()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static DaybookBuilder Purses(int partitions = 2) =>
        new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).Configure(options => options.Partitions = partitions);

    /// <summary>Runs the tool, and fails unless it returns the code and keeps the password to itself.</summary>
    protected static async Task<string> ToolAsync(int code, params string[] words)
    {
        var output = await Support.Tools.ExpectAsync(code, words);
        Assert.DoesNotContain(Password, output, StringComparison.Ordinal);
        return output;
    }

    protected async Task<Place> NewPlaceAsync() => new(await shared.StartedAsync(), $"s{Guid.NewGuid():N}");

    /// <summary>A schema on a server.</summary>
    protected sealed record Place(PostgresServer Server, string Schema)
    {
        public string Address => AddressOf("postgres");

        public string AddressOf(string user) => $"postgres://{user}:{Password}@127.0.0.1:{Server.Port}/postgres?schema={Schema}";

        public DaybookBuilder Book(int partitions = 2) => Purses(partitions)
            .UsePostgres(new PostgresOptions { ConnectionString = Server.ConnectionString, Schema = Schema, Timeout = Wait.Limit });

        /// <returns>The first value of the result.</returns>
        public async Task<object?> SqlAsync(string sql)
        {
            await using var source = NpgsqlDataSource.Create(Server.ConnectionString);
            await using var command = source.CreateCommand(sql);
            return await command.ExecuteScalarAsync();
        }

        public async Task<bool> ExistsAsync() => await SqlAsync($"select 1 from pg_namespace where nspname like '{Schema}%'") is not null;
    }

    public sealed class SharedPostgres()
        : SharedServer<PostgresServer>(() => PostgresServer.StartAsync(new() { Fsync = true })), IAsyncLifetime;

    [CollectionDefinition(Name)]
    public sealed class Collection : ICollectionFixture<SharedPostgres>
    {
        public const string Name = "PostgreSQL with fsync";
    }
}
