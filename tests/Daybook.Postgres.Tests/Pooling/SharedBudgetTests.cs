using Daybook.Cli;
using Daybook.Postgres.Subjects;
using Daybook.Postgres.Tests.Books;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Npgsql;

namespace Daybook.Postgres.Tests.Pooling;

/// <summary>The parts of a book are configured separately, with the same connection string or data source.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class SharedBudgetTests(SharedPostgres postgres)
{
    [SkippableTheory(typeof(MissingToolException)), InlineData("read models"), InlineData("book"), InlineData("data source")]
    public async Task Queries_and_keys_together_open_at_most_20_connections(string setup)
    {
        var admin = await postgres.DatabaseAsync();
        var login = await LoginAsync(admin, limit: 24); // some to spare for connections that are closing
        await using var source = NpgsqlDataSource.Create(login);
        var keys = setup == "data source" ? PostgresSubjectKeyStore.Create(source) : new PostgresSubjectKeyStore(login);
        var builder = setup == "book" ? new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(login)) : new DaybookBuilder().UseMemory();
        builder = setup == "data source" ? builder.UsePostgresProjections(source) : builder.UsePostgresProjections(login);
        await using var book = await builder.UseSubjectKeys(keys).AddHandlers(typeof(TalkHandlers)).AddProjection<Hearing, Heard>()
            .OpenAsync();
        var spoken = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Speak("one", "words"), new CommandId(Guid.NewGuid())));
        await book.Projections.WaitForAsync("heard", spoken.Position);
        await keys.FindAsync(["ann"]);
        await using var foreign = await Sql.ConnectAsync(admin);
        await foreign.QueryAsync("begin; lock daybook.projection_heard, daybook_keys.subject_keys");

        var reads = Task.WhenAll(Enumerable.Range(0, 50).Select(_ => book.ReadModel<Heard>().GetManyAsync(["all"]).AsTask()));
        var finds = Task.WhenAll(Enumerable.Range(0, 50).Select(_ => keys.FindAsync(["ann"]).AsTask()));
        await Wait.UntilAsync(async () => await CountAsync("count(*) filter (where wait_event_type = 'Lock') >= 10"), "they were waiting");
        await foreign.QueryAsync("commit");

        Assert.All(await reads, heard => Assert.Equal(1, heard["all"].Count));
        Assert.All(await finds, Assert.Empty);
        await Wait.UntilAsync(() => CountAsync("count(*) <= 20"), "the connections that are closing have gone");

        async Task<bool> CountAsync(string condition) => await Sql.QueryAsync(admin,
            $"select {condition} from pg_stat_activity where datname = current_database() and usename <> current_user") == "True";
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(true, "", "Information", "up to 20; the role's CONNECTION LIMIT allows 25, enough for 1 of them", 0)]
    [InlineData(false, ";Maximum Pool Size=30", "Warning", "up to 30; the role's CONNECTION LIMIT allows 25, enough for 0 of them", 1)]
    public async Task Startup_log_and_doctor_compare_the_budget_with_the_limit(
        bool isWholeBook, string size, string level, string comparison, int exitCode)
    {
        var login = await LoginAsync(await postgres.DatabaseAsync(), limit: 25) + size;
        using var log = new LogLines();
        using var output = new StringWriter();
        var builder = isWholeBook
            ? new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(login))
            : new DaybookBuilder().UseMemory().UsePostgresProjections(login);

        await using var book = await builder.AddHandlers(typeof(TalkHandlers)).AddProjection<Hearing, Heard>().OpenAsync(logging: log);
        string[] words = isWholeBook ? ["doctor", "--book", $"{login};Requires Fsync=false"] : ["doctor", "--postgres", login];

        Assert.Equal(exitCode, await DaybookTool.RunAsync(words, _ => null, output, output, TimeProvider.System, default));
        Assert.Contains(comparison, output.ToString(), StringComparison.Ordinal);
        await Wait.UntilAsync(() => log.Lines.Any(line => line.Contains(comparison, StringComparison.Ordinal)), "it was logged");
        Assert.StartsWith(level, log.Lines.Single(line => line.Contains(comparison, StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(20, "", "Information", "enough for 1 of them; 0 are in use")]
    [InlineData(11, ";Maximum Pool Size=12", "Warning", "are in use. Raise that limit, or use a pooler")]
    public async Task Startup_log_counts_only_other_clients_and_advises_what_is_possible(int limit, string size, string level, string end)
    {
        var login = await LoginAsync(await postgres.DatabaseAsync(), limit) + size;
        using var log = new LogLines();

        await using var book = await new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(login)).OpenAsync(logging: log);

        var line = log.Lines.Single(each => each.Contains("a process opens up to", StringComparison.Ordinal));
        Assert.StartsWith(level, line, StringComparison.Ordinal);
        Assert.Contains(end, line, StringComparison.Ordinal);
    }

    private static async Task<string> LoginAsync(string admin, int limit)
    {
        var database = new NpgsqlConnectionStringBuilder(admin).Database;
        await Sql.ExecuteAsync(
            admin, $"create role of_{database} login connection limit {limit}; grant create on database {database} to of_{database}");
        return $"{admin};Username=of_{database};Timeout=600;Command Timeout=600";
    }
}
