using Daybook.Postgres.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using static Daybook.Postgres.Tests.Store.OpenedParts;

namespace Daybook.Postgres.Tests.Store;

[Collection(SharedPostgresCollection.Name)]
public sealed class StoreSchemaTests(SharedPostgres postgres)
{
    [Fact]
    public void Format_1_is_that_of_the_golden_file() => Assert.Equal(
        Checkout.Read("tests", "Daybook.Postgres.Tests", "Store", "format-1.sql").ReplaceLineEndings("\n"),
        PostgresSchema.Script("daybook", "app"));

    [Theory]
    [InlineData("Shop", null)]
    [InlineData("a'b", null)]
    [InlineData(null, null)]
    [InlineData("shop", "")]
    [InlineData("shop", "a\nb")]
    public void Script_rejects_bad_names(string? schema, string? role) =>
        Assert.Equal(ErrorCode.InvalidArgument, Assert.Throws<DaybookException>(() => PostgresSchema.Script(schema!, role)).Code);

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Processes_without_superuser_rights_create_the_schema_concurrently()
    {
        var (database, role) = (await postgres.DatabaseAsync(), $"r{Guid.NewGuid():N}");
        var name = await Sql.QueryAsync(database, "select current_database()");
        await Sql.ExecuteAsync(database, $"create role {role} login; grant create on database {name} to {role}");
        var options = OptionsFor($"{database};Username={role}") with { Schema = "user" };

        var opened = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => StoreDatabase.OpenAsync(options, default).AsTask()));

        foreach (var store in opened)
            await store.DisposeAsync();
        Assert.Equal("1|1",
            await Sql.QueryAsync(database, "select number, count(*) from user_store.store_format, user_store.server group by 1"));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Printed_script_can_be_repeated_and_is_all_that_a_role_without_rights_needs()
    {
        var (database, role) = (await postgres.DatabaseAsync(), $"r{Guid.NewGuid():N}");
        await Sql.ExecuteAsync(database, $"create role {role} login");
        var options = OptionsFor($"{database};Username={role}") with { MigratesSchema = false };
        await using var parts = new OpenedParts();
        await FailsAsync(ErrorCode.InvalidArgument, "daybook schema", () => parts.CoordinatorAsync(options));

        await Sql.ExecuteAsync(database, PostgresSchema.Script(role: role));
        await Sql.ExecuteAsync(database, PostgresSchema.Script(role: role));

        var book = parts.Own(await new DaybookBuilder().UsePostgres(options).WithTalks().OpenAsync());
        await book.RegisterAsync("17", "Ann");
        Assert.Equal(1, await book.SpeakAsync());
    }
}
