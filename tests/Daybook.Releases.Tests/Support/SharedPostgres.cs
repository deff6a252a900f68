using Daybook.Servers.Postgres;

namespace Daybook.Releases.Tests.Support;

/// <summary>One server for all samples in PostgreSQL.</summary>
public sealed class SharedPostgres() : SharedServer<PostgresServer>(() => PostgresServer.StartAsync()), IAsyncLifetime
{
    /// <summary>Unpacks a sample, and loads its dump into a new database.</summary>
    internal async Task<Fixture> LoadAsync(string release, string name)
    {
        var (server, database) = (await StartedAsync(), $"t{Guid.NewGuid():N}");
        await PostgresDump.ExecuteAsync(server.ConnectionString, $"create database {database}");
        var fixture = new Fixture(release, name, server.ConnectionStringTo(database));
        await PostgresDump.LoadAsync(fixture.Sample.Postgres!, fixture.Sample.Dump);
        return fixture;
    }
}

[CollectionDefinition(nameof(SharedPostgres))]
public sealed class TestsOnPostgres : ICollectionFixture<SharedPostgres>;
