using Daybook.Releases.Accounts;
using Daybook.Releases.Tests.Support;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;

namespace Daybook.Releases.Tests.Books;

public sealed class SharedPostgres() : SharedServer<PostgresServer>(() => PostgresServer.StartAsync()), IAsyncLifetime;

/// <summary>Read models, reaction progress and timers that each release wrote to PostgreSQL, loaded from a dump into a real
/// server.</summary>
[Integration]
public sealed class PostgresReadModelTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    public static TheoryData<string, string> Accounts => Fixture.Of("accounts-postgres");

    public static TheoryData<string, string> Features => Fixture.Of("features-postgres");

    [SkippableTheory(typeof(MissingToolException))]
    [MemberData(nameof(Accounts))]
    public async Task Documents_tables_and_reactions_continue_without_a_rebuild(string release, string name)
    {
        using var fixture = await LoadAsync(release, name);
        await SampleAssert.ReadModelContinuesAsync((AccountsSample)fixture.Sample);
        await SampleAssert.IsWholeAsync(fixture.Sample);
        await SampleAssert.ReactionContinuesAsync((AccountsSample)fixture.Sample);
    }

    [SkippableTheory(typeof(MissingToolException))]
    [MemberData(nameof(Features))]
    public async Task Pending_timer_fires_once(string release, string name)
    {
        using var fixture = await LoadAsync(release, name);
        await SampleAssert.IsWholeAsync(fixture.Sample);
        await SampleAssert.TimersFireOnceAsync(fixture.Sample);
    }

    [SkippableTheory(typeof(MissingToolException))]
    [MemberData(nameof(Accounts))]
    public async Task Tool_needs_no_write_access_and_leaves_migration_to_the_book(string release, string name)
    {
        using var fixture = await LoadAsync(release, name);
        var readOnly = $"{fixture.Sample.Postgres};Options=-c default_transaction_read_only=on";
        string[] place = ["--postgres", readOnly, "--schema", PostgresDump.Schema];
        var beforeUpgrade = await InProcessTool.RunAsync(["projections", "status", .. place], highest: 2);
        Assert.Matches($"{Balances.Name}|has format [0-9]+, but this version needs", beforeUpgrade);

        await (await fixture.Sample.OpenAsync()).DisposeAsync();

        Assert.Contains(Balances.Name, await InProcessTool.RunAsync(["projections", "status", .. place]), StringComparison.Ordinal);
        Assert.Contains("mails", await InProcessTool.RunAsync(["reactions", "list", .. place]), StringComparison.Ordinal);
    }

    private async Task<Fixture> LoadAsync(string release, string name)
    {
        var (server, database) = (await postgres.StartedAsync(), $"t{Guid.NewGuid():N}");
        await PostgresDump.ExecuteAsync(server.ConnectionString, $"create database {database}");
        var fixture = new Fixture(release, name, server.ConnectionStringTo(database));
        await PostgresDump.LoadAsync(fixture.Sample.Postgres!, fixture.Sample.PathOf(PostgresDump.FileName));
        return fixture;
    }
}
