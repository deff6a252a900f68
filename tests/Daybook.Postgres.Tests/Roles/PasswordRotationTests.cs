using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Npgsql;

namespace Daybook.Postgres.Tests.Roles;

[Integration]
public sealed class PasswordRotationTests
{
    /// <summary>Each command creates a key, and so needs a connection from the pool.</summary>
    [SkippableTheory(typeof(MissingToolException)), InlineData(true), InlineData(false)]
    public async Task No_command_fails_although_the_application_learns_the_new_password_late(bool hasProvider)
    {
        await using var server = await PostgresServer.StartAsync();
        var login = $"{await server.RequirePasswordAsync("old")};Connection Lifetime=1";
        var file = Path.Combine(await server.QueryAsync("show data_directory"), "secret");
        await PublishAsync("old");
        await using var source = new NpgsqlDataSourceBuilder(login)
            .UsePasswordProvider(_ => File.ReadAllText(file), async (_, token) => await File.ReadAllTextAsync(file, token)).Build();
        var options = OpenedParts.OptionsFor($"{login};Passfile={file}");
        await using var book = await new DaybookBuilder()
            .UsePostgres(hasProvider ? options with { ConnectionString = null, DataSource = source } : options).WithTalks().OpenAsync();
        await RegisterAsync();

        await server.QueryAsync("alter role shop password 'new'");
        var changed = await server.QueryAsync("select now()");
        var registering = RegisterUntilReconnectedAsync();
        await Wait.UntilAsync(
            () => registering.IsCompleted || server.Log.Contains("password authentication failed", StringComparison.Ordinal),
            "the old password was rejected");
        await PublishAsync("new");

        Assert.Null(await Record.ExceptionAsync(() => registering.WaitAsync(Wait.Limit)));

        async Task PublishAsync(string password)
        {
            await File.WriteAllTextAsync($"{file}.new", hasProvider ? password : $"*:*:*:shop:{password}");
            File.Move($"{file}.new", file, overwrite: true);
        }

        Task RegisterAsync() => Task.WhenAll(Enumerable.Range(0, 4).Select(_ => book.RegisterAsync($"{Guid.NewGuid()}", "Ann")));

        async Task RegisterUntilReconnectedAsync()
        {
            do
                await RegisterAsync();
            while (await server.QueryAsync(
                $"select count(*) from pg_stat_activity where usename = 'shop' and backend_start > '{changed}'") == "0");
            await RegisterAsync();
        }
    }
}
