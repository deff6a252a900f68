using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Testing.Compliance;

namespace Daybook.Postgres.Tests.Coordination;

[Collection(SharedPostgresCollection.Name), Integration]
public sealed class CoordinatorComplianceTests(SharedPostgres postgres) : PostgresCoordinatorCompliance
{
    public static TheoryData<string> Statements => [.. StatementsOf<CoordinatorCompliance>()];

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Statements))]
    public async Task Holds(string statement) => await RunAsync((await postgres.StartedAsync()).ConnectionString, statement);

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(nameof(Updates_at_once_have_one_winner))]
    [InlineData(nameof(Lease_has_one_holder_and_the_next_waits_for_it))]
    public async Task Holds_on_a_server_whose_default_is_serializable(string statement) => await RunAsync(
        $"{(await postgres.StartedAsync()).ConnectionString};Options=-c default_transaction_isolation=serializable", statement);

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Statements)), Soak]
    public async Task Holds_through_PgBouncer(string statement)
    {
        await using var pooler = await PgBouncer.StartAsync(await postgres.StartedAsync());
        await RunAsync(pooler.ConnectionStringTo("postgres"), statement);
    }
}
