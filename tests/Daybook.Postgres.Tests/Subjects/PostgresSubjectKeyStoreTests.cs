using Daybook.Postgres.Subjects;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Daybook.Subjects;
using Daybook.Testing.Compliance;

namespace Daybook.Postgres.Tests.Subjects;

[Collection(SharedPostgresCollection.Name)]
public sealed class PostgresSubjectKeyStoreTests(SharedPostgres postgres) : SubjectKeyStoreCompliance
{
    private string? _database;

    public static TheoryData<string> Statements => [.. StatementsOf<SubjectKeyStoreCompliance>()];

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Statements)), Integration]
    public Task Holds(string statement) => RunAsync(statement);

    [Fact]
    public async Task Server_that_is_away_is_transient()
    {
        var store = new PostgresSubjectKeyStore("Host=127.0.0.1;Port=1;Username=nobody;Timeout=1");
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await store.FindAsync(["ann"]));
        Assert.True(refused.IsTransient);
        Assert.Contains("daybook_keys", refused.Message, StringComparison.Ordinal);
    }

    protected override async ValueTask<ISubjectKeyStore> OpenStoreAsync() =>
        new PostgresSubjectKeyStore(_database ??= await postgres.DatabaseAsync());
}
