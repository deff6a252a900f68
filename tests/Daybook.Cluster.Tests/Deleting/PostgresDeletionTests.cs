using Daybook.Cluster.Tests.Postgres;
using Daybook.Cluster.Tests.Support;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Npgsql;

namespace Daybook.Cluster.Tests.Deleting;

[Integration, Collection(PostgresTest.Collection.Name)]
public sealed class PostgresDeletionTests(PostgresTest.SharedPostgres shared) : ServerDeletionTests
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Promoted_book_loses_its_entries_and_keeps_the_tables_of_the_application()
    {
        var (from, to) = (await NewAsync(), await NewAsync());
        var (id, schema) = (await from.FillAsync(Load), from.Address.Split('=')[1]);
        await SqlAsync($"create schema if not exists {schema}; create table {schema}.mine as select 7 as value");
        await Tools.ExpectAsync(0, "promote", "--book", from.Address, "--to", to.Address);

        Assert.Contains($"'{schema}_keys'", await from.DeleteAsync(0, id), StringComparison.Ordinal);

        Assert.Equal(0L, await SqlAsync($"select count(*) from {schema}_store.entries"));
        Assert.Equal(7, await SqlAsync($"select value from {schema}.mine"));
        await to.ExpectIntactAsync(Load);
    }

    private protected override async Task<Location> NewAsync()
    {
        var (server, schema) = (await shared.StartedAsync(), $"s{Guid.NewGuid():N}");
        return new($"postgres://postgres@127.0.0.1:{server.Port}/postgres?schema={schema}",
            book => book.UsePostgres(server.ConnectionString, options => options with { Schema = schema, Timeout = Wait.Limit }));
    }

    private async Task<object?> SqlAsync(string sql)
    {
        await using var source = NpgsqlDataSource.Create((await shared.StartedAsync()).ConnectionString);
        await using var command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}
