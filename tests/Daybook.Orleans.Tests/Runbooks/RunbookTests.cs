using Daybook.Postgres.Subjects;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Runbooks.ShopReleases;

namespace Daybook.Orleans.Tests.Runbooks;

/// <summary>Follows the runbooks step by step, with replicas on a real PostgreSQL.</summary>
[Integration]
public sealed class RunbookTests(ITestOutputHelper output) : ClusterTest(output)
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Changed_event_is_released_in_two_steps()
    {
        await using var shop = await StartAsync();
        var runbook = shop.Open("changing-an-event.md");

        Assert.Contains("Restored a book into", await runbook.RunAsync(3), StringComparison.Ordinal);
        Assert.Empty(await shop.FoldCopyAsync(Reading));
        await shop.DeployAsync(Reading);
        await shop.PayAsync(2, total: 3);
        await runbook.WaitAsync(5);
        await shop.DeployAsync(Writing);
        await shop.PayAsync(4, total: 7);
        await runbook.WaitAsync(6, "shop.paid.v2");

        await shop.DeployAsync(Reading); // what step 6 advises if it fails
        await runbook.RunAsync(7);
        await shop.PayAsync(8, total: 15);
        runbook.ExpectAllRun();
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Release_that_has_written_new_events_is_rolled_back()
    {
        await using var shop = await StartAsync();
        var runbook = shop.Open("rolling-back.md");
        await runbook.RunAsync(1, expected: 1);
        await shop.DeployAsync(Writing);
        await shop.PayAsync(2, total: 3);

        await runbook.RunAsync(1);
        await runbook.RunAsync(2);
        Assert.Contains(await shop.FoldCopyAsync(First), failure => failure.EventType == "shop.paid.v2");
        Assert.Empty(await shop.FoldCopyAsync(Taught));

        await shop.DeployAsync(First); // what happens without step 4
        var unknown = await Assert.ThrowsAsync<DaybookException>(() => shop.SendAsync(new Pay("42", 100)));
        Assert.Equal(ErrorCode.UnknownType, unknown.Code);
        await runbook.WaitAsync(6, "shop.paid.v2", expected: 1);

        await shop.DeployAsync(Taught);
        await shop.PayAsync(4, total: 7);
        await runbook.WaitAsync(6);
        Assert.Contains("shop.paid.v2", await runbook.RunAsync(7), StringComparison.Ordinal);
        runbook.ExpectAllRun();
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Replicas_are_restored_with_their_keys_and_a_later_erasure()
    {
        await using var shop = await StartAsync();
        var runbook = shop.Open("restoring-replicas.md");
        await runbook.RunAsync(1);
        await shop.PayAsync(100, total: 101);
        await shop.StopAsync();
        await new PostgresSubjectKeyStore(shop.Database).EraseAsync("customer/bob", DateTimeOffset.UtcNow);

        await runbook.RunAsync(2, expected: 1);
        await runbook.RunAsync(3);
        Assert.Contains("All checksums match.", await runbook.RunAsync(4), StringComparison.Ordinal);
        await runbook.RunAsync(5);
        Assert.Contains("2 data subjects", await runbook.RunAsync(6), StringComparison.Ordinal);
        await shop.AddAsync(First, schema: "restored");
        await shop.AddAsync(First, schema: "restored");
        await shop.PayAsync(2, total: 3);
        await runbook.WaitAsync(7);

        Assert.Equal("Ann", (await shop.Book.ReadAsync<Customer>("ann")).State!.Name);
        Assert.Null((await shop.Book.ReadAsync<Customer>("bob")).State!.Name);
        await runbook.RunAsync(8);
        var registered = await shop.SendAsync(new Register("cy", "Cy"));
        await Wait.UntilAsync(HasGreetedAsync, "the owner has noticed that side effects are on");
        await runbook.RunAsync(9);
        runbook.ExpectAllRun();

        async Task<bool> HasGreetedAsync()
        {
            try
            {
                await shop.Get<IProjections>().WaitForAsync("reaction:greet", registered);
                return true;
            }
            catch (DaybookException e) when (e.Message.StartsWith("Side effects are off", StringComparison.Ordinal))
            {
                return false;
            }
        }
    }

    /// <summary>The first release, with two customers and one payment.</summary>
    private static async Task<Deployment> StartAsync()
    {
        var shop = await Deployment.StartAsync();
        try
        {
            await shop.AddAsync(First);
            await shop.SendAsync(new Register("ann", "Ann"));
            await shop.SendAsync(new Register("bob", "Bob"));
            await shop.PayAsync(1, total: 1);
            return shop;
        }
        catch
        {
            await shop.DisposeAsync();
            throw;
        }
    }
}
