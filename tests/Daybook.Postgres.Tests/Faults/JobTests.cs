using Daybook.Jobs;
using Daybook.Postgres.Tests.Ledgers;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Faults;

[Collection(SharedPostgresCollection.Name), Integration]
public sealed class JobTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Book_lists_each_job_once_and_shows_why_builds_cannot_be_supervised()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(database)).WithTalks()
            .OpenAsync(logging: new ThrowingLog());
        await book.SpeakAsync();
        Assert.Equal(
            ["postgres-builds", "postgres-indexes", "postgres-purge", "postgres-tail", "postgres-transactions"],
            book.Jobs.Status().Select(job => job.Name).Where(name => name.StartsWith("postgres", StringComparison.Ordinal)).Order());

        await Sql.ExecuteAsync(database, "alter table daybook.builds rename state to renamed; notify daybook_daybook");
        await FailsAsync(book.Jobs, "postgres-builds", "state");

        await Sql.ExecuteAsync(database, "alter table daybook.builds rename renamed to state");
        await Wait.UntilAsync(() => book.Jobs.Status().Any(job => job is { Name: "postgres-builds", State: JobState.Idle }), "it was idle");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Purge_that_fails_shows_and_finishes_without_another_deletion()
    {
        await using var stores = new LedgerStores((await postgres.StartedAsync()).ConnectionString);
        var store = await stores.OpenAsync(options => options with { Logging = new ThrowingLog() });
        await using var writer = await store.CreateAsync();
        await writer.AppendAsync("a");
        await stores.QueryAsync("""
            create function $.keep() returns trigger language plpgsql as 'begin raise ''kept by a trigger''; end';
            create trigger keep before delete on $.entries execute function $.keep()
            """);

        await store.DeleteAsync(writer.Id);
        await FailsAsync(((IHasJobs)store).Jobs, "postgres-purge", "kept by a trigger");

        await stores.QueryAsync("drop function $.keep cascade");
        await ((IHasJobs)store).Jobs.IdleAsync().AsTask().WaitAsync(Wait.Limit);
        Assert.Equal("0", await stores.QueryAsync("select count(*) from $.entries"));
    }

    private static Task FailsAsync(JobSupervisor jobs, string name, string cause) => Wait.UntilAsync(
        () => jobs.Status().Single(job => job.Name == name) is { State: JobState.Failing, Reason: { } reason }
            && reason.Contains(cause, StringComparison.Ordinal),
        $"{name} was failing");
}
