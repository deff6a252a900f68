using Daybook.Postgres.Ledgers;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Subjects;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Subjects;
using static Daybook.Postgres.Tests.Vanishing.Site;

namespace Daybook.Postgres.Tests.Vanishing;

/// <summary>A process vanishes inside a transaction, and its successor needs the same locks. The server is never told.</summary>
public abstract class VanishedProcessTests
{
    private const string HalfReceived = "state = 'active' and wait_event = 'ClientRead' and backend_xid is not null";

    protected abstract Task<PostgresServer> ServerAsync();

    protected virtual bool IsPooled => false;

    [SkippableFact(typeof(MissingToolException))]
    public async Task Ledger_is_fenced_although_the_end_of_an_append_was_lost()
    {
        await using var site = await StartAsync();
        var dead = site.Parts.Own(await PostgresLedgerStore.OpenAsync(OptionsFor(site.Doomed)));
        var writer = await dead.CreateAsync();
        await writer.AppendAsync("kept"u8.ToArray());
        await VanishAsync(site, "unfinished", () => writer.AppendAsync("unfinished"u8.ToArray()));

        var successor = site.Parts.Own(await PostgresLedgerStore.OpenAsync(OptionsFor(site.Healthy)));
        await successor.RecoverAsync(writer.Id).AsTask().WaitAsync(Wait.Limit);

        Assert.Equal("True|0", await Sql.QueryAsync(site.Admin, "select closed, last from daybook_store.ledgers"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Lease_moves_although_a_renewal_keeps_its_session_locked()
    {
        await using var site = await StartAsync();
        var lost = await (await site.Parts.CoordinatorAsync(OptionsFor(site.Doomed))).AcquireAsync("contested");
        await VanishAsync(site, "contested", () => Task.CompletedTask);

        var successor = await site.Parts.CoordinatorAsync(OptionsFor(site.Healthy));

        Assert.True((await successor.AcquireAsync("contested").AsTask().WaitAsync(Wait.Limit)).Epoch > lost.Epoch);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Store_is_created_although_an_earlier_migration_holds_the_lock()
    {
        await using var site = await StartAsync();
        await VanishAsync(site, "end $migration$", () => PostgresLedgerStore.OpenAsync(OptionsFor(site.Doomed)).AsTask());

        var successor = await site.Parts.CoordinatorAsync(OptionsFor(site.Healthy)).WaitAsync(Wait.Limit);

        Assert.Null(await successor.ReadAsync("a"));
    }

    /// <summary>The projection's code is running, its statement is running, or its commit has arrived in part.</summary>
    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("", "state = 'idle in transaction' and query like 'update%tally%'")]
    [InlineData("select pg_sleep(3600)", "wait_event = 'PgSleep' and backend_xid is not null")]
    [InlineData("select 'last'", HalfReceived)]
    public async Task Projection_continues_although_its_own_SQL_has_locked_a_row(string sql, string left)
    {
        await using var site = await StartAsync();
        var ended = new TaskCompletionSource();
        var dead = new Tally(connection => sql is "" ? ended.Task : connection.ExecuteAsync(sql, default)).WriterAt(site, site.Doomed);
        await dead.StartAsync(default, new Epoch(1));
        _ = site.VanishWithinAsync("'last'");
        _ = dead.ApplyAsync(Batches.Of(0, "a")).AsTask();
        await site.SessionAsync(left);
        site.Vanish();

        var successor = new Tally().WriterAt(site, site.Healthy);
        await successor.StartAsync(default, new Epoch(2)).AsTask().WaitAsync(Wait.Limit);
        await successor.ApplyAsync(Batches.Of(0, 2, 0, "a")).AsTask().WaitAsync(Wait.Limit);

        Assert.Equal("1", await Sql.QueryAsync(site.Admin, "select count from daybook.tally"));
        ended.SetResult();
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Successor_waits_for_the_transaction_of_a_replaced_owner_only_as_long_as_a_revocation()
    {
        await using var site = await StartAsync();
        var ended = new TaskCompletionSource();
        var dead = new Tally(_ => ended.Task).WriterAt(site, site.Doomed);
        await dead.StartAsync(default, new Epoch(1));
        _ = dead.ApplyAsync(Batches.Of(0, "a")).AsTask();
        await site.SessionAsync("state = 'idle in transaction' and query like 'update%tally%'");
        site.Vanish();
        var log = new LogLines();
        var options = OptionsFor(site.Healthy) with { LeaseTime = TimeSpan.FromSeconds(10), Logging = log };

        var successor = new Tally().WriterAt(site, options, site.Healthy);
        await successor.StartAsync(default, new Epoch(2));
        await successor.ApplyAsync(Batches.Of(0, 2, 0, "a")).AsTask().WaitAsync(Wait.Limit);

        await Wait.UntilAsync(() => log.Lines.Any(line => line.Contains("Ended", StringComparison.Ordinal)), "it was logged");
        Assert.Contains(log.Lines, line => line.Contains("no sign of life for 00:00:03", StringComparison.Ordinal));
        ended.SetResult();
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Key_is_added_although_another_key_of_the_subject_is_uncommitted()
    {
        await using var site = await StartAsync();
        var dead = new PostgresSubjectKeyStore(site.Doomed);
        await dead.FindAsync(["anybody"]);
        await VanishAsync(site, "somebody", () => dead.AddAsync([new SubjectKey("somebody", new byte[32])]).AsTask());

        var key = Enumerable.Repeat((byte)7, 32).ToArray();
        var added = await new PostgresSubjectKeyStore(site.Healthy).AddAsync([new SubjectKey("somebody", key)]);

        Assert.Equal(key, Assert.Single(added).Key.ToArray());
    }

    /// <summary>What 0.2.0 leaves: no marks, with the default application name or with the application's own.</summary>
    [SkippableTheory(typeof(MissingToolException)), InlineData("daybook"), InlineData("shop")]
    public async Task Claim_succeeds_although_the_previous_release_left_a_transaction_open(string application)
    {
        await using var site = await StartAsync();
        var successor = new Tally().WriterAt(site, site.Healthy);
        await successor.StartAsync(default, new Epoch(1));
        var old = site.Parts.Own(await Sql.ConnectAsync($"{site.Healthy};Application Name={application}"));
        await old.ExecuteAsync("begin", default);
        await old.ExecuteAsync("""select "daybook".advance($1, 1, 0, 1, 0, 5, 1)""", default, "tally");

        Assert.Equal(default, await successor.StartAsync(default, new Epoch(2)).AsTask().WaitAsync(Wait.Limit));
    }

    private static async Task VanishAsync(Site site, string within, Func<Task> send)
    {
        var vanished = site.VanishWithinAsync(within);
        _ = send();
        await vanished;
        await site.SessionAsync(HalfReceived);
    }

    private async Task<Site> StartAsync() => await Site.StartAsync(await ServerAsync(), IsPooled);
}

[Integration]
public sealed class VanishedFromServerTests(SharedPostgres postgres) : VanishedProcessTests, IClassFixture<SharedPostgres>
{
    protected override Task<PostgresServer> ServerAsync() => postgres.StartedAsync();
}

[Integration, Soak]
public sealed class VanishedFromPoolerTests(SharedPostgres postgres) : VanishedProcessTests, IClassFixture<SharedPostgres>
{
    protected override bool IsPooled => true;

    protected override Task<PostgresServer> ServerAsync() => postgres.StartedAsync();
}

[Integration, Soak]
public sealed class VanishedFromOldestVersionTests(OtherVersions servers) : VanishedProcessTests, IClassFixture<OtherVersions>
{
    protected override Task<PostgresServer> ServerAsync() => servers.ServerAsync(13);
}

[Integration, Soak]
public sealed class VanishedFromNewestVersionTests(OtherVersions servers) : VanishedProcessTests, IClassFixture<OtherVersions>
{
    protected override Task<PostgresServer> ServerAsync() => servers.ServerAsync(18);
}
