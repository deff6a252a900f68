using Daybook.Servers.Debian;
using Daybook.Servers.Packages;
using Xunit.Abstractions;

namespace Daybook.Hosting.Tests.Upgrades;

/// <summary>0.2.0 does not version its messages between partitions, so it cannot share a book's partitions with today's build.</summary>
[Soak]
public sealed class UnversionedRouteTests(UnversionedRouteTests.Builds builds, ITestOutputHelper output)
    : IClassFixture<UnversionedRouteTests.Builds>
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Spread_replicas_do_not_mix_and_either_release_runs_after_a_full_stop()
    {
        await using var stage = await UpgradeStage.NewAsync(builds, "spread", output);
        var running = await stage.Deployment.AddAsync(stage.Old);
        await stage.IsRefusedAsync(stage.New, "(?i)stop all");
        await stage.Load.RunBrieflyAsync();
        await stage.Deployment.StopAsync(running);

        running = await stage.Deployment.AddAsync(stage.New);
        await stage.IsEvictedAsync(stage.Old, by: running);
        await stage.Load.RunBrieflyAsync();
        await stage.Deployment.StopAsync(running);

        await stage.OwnsAsync(await stage.Deployment.AddAsync(stage.Old), stage.Old);
        await stage.Load.RunBrieflyAsync();
        await stage.Load.StopAndVerifyAsync();
    }

    public sealed class Builds : TwoBuilds
    {
        internal override Release Previous => Release.Named("0.2.0");
    }
}
