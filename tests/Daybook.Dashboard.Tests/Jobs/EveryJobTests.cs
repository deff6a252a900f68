using Daybook.Embedded;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Tiering;
using Xunit.Abstractions;

namespace Daybook.Dashboard.Tests.Jobs;

/// <summary>Breaks every job of a book that uses all features. A new job is covered as soon as such a book starts it.</summary>
[Integration]
public sealed class EveryJobTests(ITestOutputHelper output)
{
    public static TheoryData<JobFault> Faults => [.. Enum.GetValues<JobFault>()];

    [Theory, MemberData(nameof(Faults))]
    public async Task Broken_job_is_named_by_the_health_check_and_finishes_when_the_fault_ends(JobFault fault)
    {
        using var folder = new TemporaryFolder();
        await RunAsync(fault, book => book.UseEmbedded(folder.Path));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Faults)), Soak]
    public async Task The_same_holds_on_PostgreSQL(JobFault fault)
    {
        await using var server = await PostgresServer.StartAsync();
        await RunAsync(
            fault, book => book.UsePostgres(server.ConnectionString, options => options with { RequiresFsync = false }).AddEventsTable());
    }

    private async Task RunAsync(JobFault fault, Action<DaybookBuilder> store)
    {
        using var under = new TemporaryFolder();
        var faults = new JobFaults(fault);
        await using var shop = await faults.DuringAsync(RunningShop.StartAsync(
            map: app => faults.Services = app.Services, partitions: 2, store: store, configure: book => faults.AddTo(book
                .AddHandlers(typeof(MemberHandlers)).AddTimers()
                .WithRetention(retention => retention.Category<Stock>(Retention.For(TimeSpan.FromDays(400))))
                .WithTiers(tiers => tiers.Offload(Under.Folder(under.Path), TimeSpan.Zero)))));

        using var done = new CancellationTokenSource();
        var reading = shop.Book.Streams.SubscribeAsync("audit").Select(each => each.Recorded).CountAsync(done.Token).AsTask();
        var left = await faults.DuringAsync(WorkAsync(shop.Book));
        await faults.FinishAsync();

        await done.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        output.WriteLine(string.Join(", ", faults.Named));
        Assert.Equal(TenantState.Deleted, left);
        Assert.Equal(new Stock(100, Orders: 2), (await shop.Book.ReadAsync<Stock>("ink")).State);
        Assert.Equal(new Level(100), await IBookHost.Of(shop.Book)!.Local!.ReadModel<Level>().GetAsync("stock/ink"));
        Assert.Superset(new HashSet<string> { "projection", "reaction", "timers", "retention", "offload" }, faults.Named.ToHashSet());
    }

    private static async Task<TenantState?> WorkAsync(IDaybook book)
    {
        await SendAsync(book, new Order("ink", 100));
        await SendAsync(book, new Take("ink", 95));
        await SendAsync(book, new Join("ann", "ann@example.org"));
        await SendAsync(book, new Remind("ann", "renew", 0));
        await SendAsync(book.ForTenant("north"), new Join("bob", "bob@example.org"));
        await RetryAsync(async () => await book.Admin.DeleteTenantAsync("north"));
        TenantState? state = null;
        await RetryAsync(async () => state = (await book.Admin.GetTenantAsync("north")).State);
        return state;
    }

    private static Task SendAsync<TCommand>(IDaybook book, TCommand command)
        where TCommand : notnull
    {
        var id = new CommandId(Guid.NewGuid());
        return RetryAsync(async () =>
        {
            var outcome = await book.SendAsync(command, id);
            if (outcome is Outcome.InDoubt)
                throw new DaybookException(ErrorCode.Unavailable, $"{outcome}");
            Assert.IsType<Outcome.Accepted>(outcome);
        });
    }

    private static Task RetryAsync(Func<Task> call) => Wait.UntilAsync(async () =>
    {
        try
        {
            await call();
            return true;
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return false;
        }
    }, "the call succeeds", 3 * Wait.Limit);
}
