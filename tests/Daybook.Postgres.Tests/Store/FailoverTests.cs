using Daybook.Postgres.Store;
using Daybook.Postgres.Subjects;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.Postgres;
using Daybook.Subjects;
using Xunit.Abstractions;
using static Daybook.Postgres.Tests.Store.OpenedParts;

namespace Daybook.Postgres.Tests.Store;

/// <summary>Real standbys, promoted after their primary was killed.</summary>
[Integration, Soak]
public sealed class FailoverTests(ITestOutputHelper output)
{
    [SkippableTheory(typeof(MissingToolException)), InlineData(13), InlineData(15), InlineData(18)]
    public async Task Book_continues_by_itself_after_a_synchronous_failover(int version)
    {
        await using var parts = new OpenedParts();
        var (primary, standby, options) = await StartAsync(parts, synchronous: true, version);
        var log = new LogLines();
        var book = parts.Own(await OpenAsync(options with { LeaseTime = TimeSpan.FromSeconds(5) }, log));
        try
        {
            Assert.Equal(1, await book.SpeakAsync());

            await primary.KillAsync();
            await standby.PromoteAsync();

            Assert.Equal(2, await book.SpeakAsync());
        }
        catch (Exception error) // closing the book may fail too, and would hide this
        {
            output.WriteLine($"{error}\nThe book:\n{string.Join('\n', log.Lines)}\nThe standby:\n{standby.Log}");
            throw;
        }
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData(13), InlineData(15), InlineData(18)]
    public async Task Lagging_replica_stops_the_book_until_the_loss_is_accepted(int version)
    {
        await using var parts = new OpenedParts();
        var (primary, standby, options) = await StartAsync(parts, synchronous: false, version);
        var log = new LogLines();
        var book = parts.Own(await OpenAsync(options with { LeaseTime = TimeSpan.FromSeconds(5) }, log));
        await book.SpeakAsync();
        await standby.CatchUpAsync(primary);
        await standby.KillAsync();
        Assert.Equal(2, await book.SpeakAsync());
        var lost = await book.Streams.HeadAsync();

        await primary.KillAsync();
        await standby.PromoteAsync();

        await Wait.UntilAsync(() => log.Lines.Any(line => line.StartsWith("Critical", StringComparison.Ordinal)), "the book stopped");
        await Wait.UntilAsync(() => book.Partitions.All(partition => !partition.IsOwned), "its partitions were given up");
        await FailsAsync(ErrorCode.StoreFailed, "lost acknowledged commits", () => OpenAsync(options));
        await book.DisposeAsync();

        Assert.True(await PostgresFailover.AcceptLossAsync(options));
        var resumed = parts.Own(await OpenAsync(options));
        Assert.Equal(2, await resumed.SpeakAsync());
        await FailsAsync(ErrorCode.OtherBook, "belongs to book", () => resumed.Streams.SubscribeAsync(lost).FirstAsync().AsTask());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Missing_write_overrules_the_declaration_and_the_operator()
    {
        await using var parts = new OpenedParts();
        var (primary, standby, options) = await StartAsync(parts, synchronous: false);
        options = options with { SynchronousFailover = true };
        var writer = await parts.CoordinatorAsync(options);
        await standby.CatchUpAsync(primary);
        await standby.KillAsync();
        await writer.CreateAsync("lost", new byte[] { 1 });
        await primary.KillAsync();
        await standby.PromoteAsync();
        var fresh = await parts.CoordinatorAsync(options);

        await FailsAsync(ErrorCode.StoreFailed, "has lost", () => writer.AcquireAsync("p").AsTask());
        await FailsAsync(ErrorCode.StoreFailed, "has lost", () => fresh.CreateAsync("a", new byte[] { 1 }).AsTask());
        await FailsAsync(ErrorCode.StoreFailed, "has lost", () => PostgresFailover.ConfirmNoLossAsync(options));
        Assert.Null(await (await parts.CoordinatorAsync(options with { MustExist = true })).ReadAsync("lost"));
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(false, ErrorCode.StoreFailed, "may have lost")]
    [InlineData(true, ErrorCode.Unavailable, "no running process has confirmed")]
    public async Task Process_that_starts_after_a_failover_waits_for_an_operator(bool synchronous, ErrorCode code, string cause)
    {
        await using var parts = new OpenedParts();
        var (primary, standby, options) = await StartAsync(parts, synchronous);
        await (await parts.CoordinatorAsync(options)).CreateAsync("a", new byte[] { 1 });
        await standby.CatchUpAsync(primary);
        await FailsAsync(ErrorCode.Unavailable, "it is a replica", () => parts.CoordinatorAsync(standby.ConnectionString));

        await primary.KillAsync();
        await standby.PromoteAsync();

        await FailsAsync(code, cause, () => parts.CoordinatorAsync(options));
        Assert.True(await PostgresFailover.ConfirmNoLossAsync(options));
        Assert.NotNull(await (await parts.CoordinatorAsync(options)).ReadAsync("a"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Commit_that_the_standby_did_not_confirm_is_in_doubt()
    {
        await using var parts = new OpenedParts();
        var (primary, standby, _) = await StartAsync(parts, synchronous: true);
        var coordinator = await parts.CoordinatorAsync($"{primary.ConnectionString};Options=-c client_min_messages=error");
        await standby.KillAsync();

        var writing = coordinator.CreateAsync("a", new byte[] { 1 }).AsTask();
        await CancelWaitAsync(primary);

        Assert.IsType<InDoubtException>(await FailsAsync(ErrorCode.Unavailable, "did not confirm", () => writing));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Erasure_of_a_key_is_in_doubt_until_the_standby_confirms_it()
    {
        await using var parts = new OpenedParts();
        var (primary, standby, _) = await StartAsync(parts, synchronous: true);
        var keys = new PostgresSubjectKeyStore($"{primary.ConnectionString};Pooling=false");
        await keys.AddAsync([new SubjectKey("ann", new byte[32])]);
        await standby.KillAsync();

        for (var attempt = 0; attempt < 2; attempt++)
        {
            var erasing = keys.EraseAsync("ann", DateTimeOffset.UnixEpoch).AsTask();
            await CancelWaitAsync(primary);
            Assert.IsType<InDoubtException>(await FailsAsync(ErrorCode.Unavailable, "did not confirm", () => erasing));
        }

        await standby.RestartAsync();
        Assert.NotNull((await keys.EraseAsync("ann", DateTimeOffset.UnixEpoch)).ForgottenAt);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Turning_fsync_off_stops_writes_until_it_is_on_again()
    {
        await using var parts = new OpenedParts();
        var server = parts.Own(await PostgresServer.StartAsync(new() { Fsync = true }));
        var coordinator = await parts.CoordinatorAsync(OptionsFor(server.ConnectionString) with { RequiresFsync = true });

        await server.SetAsync("fsync", "off");
        await FailsAsync(ErrorCode.StoreFailed, "fsync=off", () => coordinator.CreateAsync("a", new byte[] { 1 }).AsTask());
        await server.SetAsync("fsync", "on");

        Assert.Equal("a", (await coordinator.CreateAsync("a", new byte[] { 1 })).Key);
    }

    private static Task CancelWaitAsync(PostgresServer primary) => Wait.UntilAsync(
        async () => await primary.QueryAsync("select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep' " +
            "and backend_type = 'client backend'") == "t", "the commit's wait was cancelled");

    private static Task<Book> OpenAsync(PostgresOptions options, LogLines? log = null) =>
        new DaybookBuilder().UsePostgres(options).WithTalks().OpenAsync(logging: log).AsTask().WaitAsync(Wait.Limit);

    [SkippableFact(typeof(MissingToolException))]
    public async Task Dropped_connection_is_transient_although_the_standby_refuses_serializable_transactions()
    {
        await using var parts = new OpenedParts();
        var (primary, standby, _) = await StartAsync(parts, synchronous: false);
        await primary.QueryAsync("create role shop login superuser; alter role shop set default_transaction_isolation = 'serializable'");
        await standby.CatchUpAsync(primary);
        var network = parts.Own(FaultProxy.Start(primary.Port));
        var coordinator = await parts.CoordinatorAsync(
            $"Host={network.Address},127.0.0.1:{standby.Port};Username=shop;Database=postgres");
        await coordinator.CreateAsync("a", new byte[] { 1 });

        network.CutAll();

        Assert.NotNull(await coordinator.ReadAsync("a"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Process_that_starts_after_a_failover_logs_that_the_book_is_stopped()
    {
        await using var parts = new OpenedParts();
        var (primary, standby, options) = await StartAsync(parts, synchronous: true);
        await (await parts.CoordinatorAsync(options)).CreateAsync("a", new byte[] { 1 });
        await standby.CatchUpAsync(primary);
        await primary.KillAsync();
        await standby.PromoteAsync();
        var (log, time) = (new LogLines(), new SkippingTime());

        parts.Own(new DaybookBuilder().UsePostgres(options with { Time = time, Timeout = TimeSpan.FromHours(1) }).Start(logging: log));

        await Wait.UntilAsync(
            () =>
            {
                time.Skip(TimeSpan.FromSeconds(1));
                return log.Lines.Any(line => line.StartsWith("Critical: The book is stopped", StringComparison.Ordinal)
                    && line.Contains("daybook failover no-loss", StringComparison.Ordinal));
            },
            "the stop is logged");
    }

    private static async Task<(PostgresServer Primary, PostgresServer Standby, PostgresOptions Options)> StartAsync(
        OpenedParts parts, bool synchronous, int version = 15)
    {
        var primary = parts.Own(await PostgresServer.StartAsync(new() { Version = version }));
        var standby = parts.Own(await primary.StartStandbyAsync(synchronous));
        return (primary, standby, OptionsFor(primary.ConnectionStringWith(standby)));
    }
}
