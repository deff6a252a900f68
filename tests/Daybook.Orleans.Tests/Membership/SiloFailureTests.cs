using Daybook.Orleans.Tests.Silos;
using Daybook.Servers.Debian;

namespace Daybook.Orleans.Tests.Membership;

/// <summary>
/// Silos as processes that stop, crash and freeze. Orleans would take an hour to notice by its own means;
/// the session of a silo ends after seconds.
/// </summary>
[Collection(MembershipCollection.Name)]
[Integration]
public sealed class SiloFailureTests(MembershipServer server)
{
    private readonly string _cluster = MembershipServer.NewCluster();

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Killed_silo_is_declared_dead_when_its_session_ends()
    {
        await using var one = await StartAsync();
        await using var two = await StartAsync();
        await one.SeesAsync(two, SiloStatus.Active);
        await two.Process.KillAsync();
        await one.SeesAsync(two, SiloStatus.Dead);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task O4_frozen_silo_that_was_declared_dead_stays_dead_and_ends_when_it_goes_on()
    {
        await using var one = await StartAsync();
        await using var two = await StartAsync();
        await two.Process.PauseAsync();
        await one.SeesAsync(two, SiloStatus.Dead);
        two.Process.Resume();
        Assert.NotEqual(0, await two.Process.WaitForExitAsync());
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Cluster_whose_silos_were_all_killed_starts_again()
    {
        await using var one = await StartAsync();
        await using var two = await StartAsync();
        await Task.WhenAll(one.Process.KillAsync(), two.Process.KillAsync());
        await using var three = await StartAsync();
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Silo_that_is_stopped_says_so_itself()
    {
        await using var one = await StartAsync();
        await using var two = await StartAsync();
        two.Process.Terminate();
        await one.SeesAsync(two, SiloStatus.Dead);
        Assert.Equal(0, await two.Process.WaitForExitAsync());
    }

    private async Task<SiloProcess> StartAsync() => await SiloProcess.StartAsync((await server.StartedAsync()).ConnectString, _cluster);
}
