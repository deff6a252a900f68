using Daybook.Hosting.Tests.Templates;
using Daybook.Servers.Debian;
using Daybook.Servers.Packages;
using Xunit.Abstractions;

namespace Daybook.Hosting.Tests.Upgrades;

/// <summary>An application moves from the packages of the previous release to today's, and back, in each way to deploy it.</summary>
[Soak]
public sealed class UpgradeTests(TwoBuilds builds, ITestOutputHelper output) : IClassFixture<TwoBuilds>
{
    private static (string, int) NotFinalized => (TwoBuilds.Previous.Name, 0);

    [SkippableTheory(typeof(MissingToolException)), InlineData(true), InlineData(false)]
    public async Task Replicas_under_load_roll_forward_back_and_forward_and_lose_and_double_nothing(bool hadEdition)
    {
        await using var stage = await UpgradeStage.NewAsync(builds, "replicas", output, hadEdition);
        await stage.OwnsAsync(await stage.Deployment.AddAsync(stage.Old), stage.Old);
        await stage.Deployment.AddAsync(stage.Old);
        stage.Load.Start();
        await stage.Load.ContinuesAsync();

        await RollAsync(stage, from: stage.Old, to: stage.New);
        Assert.Equal(NotFinalized, await stage.Tool.StatusAsync());
        await RollAsync(stage, from: stage.New, to: stage.Old);
        await RollAsync(stage, from: stage.Old, to: stage.New);

        await stage.Load.RushesDuringAsync(stage.Tool.FinalizeAsync);
        await stage.Load.ContinuesAsync();
        await stage.OldReleaseIsRefusedAsync();
        await NextBuildFollowsTheOrderAsync(stage);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Process_on_a_folder_can_roll_back_until_the_upgrade_is_finalized()
    {
        await using var stage = await UpgradeStage.NewAsync(builds, "folder", output);
        foreach (var image in new[] { stage.Old, stage.New, stage.Old, stage.New })
            await RunAloneAsync(stage, image);
        Assert.Equal(NotFinalized, await stage.Tool.StatusAsync());

        await stage.Tool.FinalizeAsync();
        await stage.OldReleaseIsRefusedAsync();
        await stage.Deployment.AddAsync(stage.New);
        await stage.Load.RunBrieflyAsync();
        await stage.Load.StopAndVerifyAsync();
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Old_standby_prevents_finalizing_and_can_take_over()
    {
        await using var stage = await UpgradeStage.NewAsync(builds, "standbys", output);
        var owner = await stage.Deployment.AddAsync(stage.Old);
        foreach (var image in new[] { stage.New, stage.Old, stage.New })
        {
            var standby = stage.Deployment.Start(image);
            await standby.PassesAsync("liveness");
            await Wait.UntilAsync(async () => (await standby.Client.GetAsync("/process")).Text("waits") == "True", "the standby waited");
            await stage.Tool.FinalizeIsRefusedAsync();
            await stage.Load.RunBrieflyAsync();
            await stage.Deployment.StopAsync(owner);
            await stage.OwnsAsync(owner = await stage.Deployment.AdmitAsync(standby), image);
        }

        await stage.Tool.FinalizeAsync();
        await stage.OldReleaseIsRefusedAsync();
        await stage.Load.RunBrieflyAsync();
        await stage.Load.StopAndVerifyAsync();
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("spread", true), InlineData("silos", true), InlineData("silos", false)]
    public async Task Several_owners_under_load_roll_forward_back_and_forward_and_lose_and_double_nothing(string mode, bool hadEdition)
    {
        await using var stage = await UpgradeStage.NewAsync(builds, mode, output, hadEdition);
        await stage.Deployment.AddAsync(stage.Old);
        await stage.Deployment.AddAsync(stage.Old);
        stage.Load.Start();

        foreach (var image in new[] { stage.New, stage.Old, stage.New })
        {
            await ReplaceOldestAsync(stage, by: image);
            await stage.Tool.FinalizeIsRefusedAsync();
            await ReplaceOldestAsync(stage, by: image);
        }

        await stage.Load.RushesDuringAsync(stage.Tool.FinalizeAsync);
        await stage.Load.ContinuesAsync();
        await NextBuildFollowsTheOrderAsync(stage);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Option_finalizes_once_the_last_old_replica_has_stopped()
    {
        await using var stage = await UpgradeStage.NewAsync(builds, "replicas", output);
        var old = await stage.Deployment.AddAsync(stage.Old);
        await stage.Deployment.AddAsync(stage.New, "Daybook__FinalizeUpgradeAfter=00:00:01");
        stage.Load.Start();
        await stage.Load.ContinuesAsync();
        await stage.Tool.FinalizeIsRefusedAsync();

        await stage.Deployment.StopAsync(old);

        await Wait.UntilAsync(async () => (await stage.Tool.StatusAsync()).Level == Release.Today, "the upgrade was finalized",
            3 * Wait.Limit);
        await stage.Load.ContinuesAsync();
        await stage.Load.StopAndVerifyAsync();
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData("folder"), InlineData("replicas")]
    public async Task New_book_refuses_the_old_release(string mode)
    {
        await using var stage = await UpgradeStage.NewAsync(builds, mode, output);
        await stage.Deployment.StopAsync(await stage.Deployment.AddAsync(stage.New));

        Assert.Equal((Release.Today, 0), await stage.Tool.StatusAsync());
        await stage.OldReleaseIsRefusedAsync();
    }

    /// <summary>Replaces the forwarding replica and then the owner. In between, one release forwards to the other.</summary>
    private static async Task RollAsync(UpgradeStage stage, PublishedImage from, PublishedImage to)
    {
        await ReplaceAsync(stage, stage.Deployment.Ready[1], by: to, owner: from);
        await stage.Tool.FinalizeIsRefusedAsync();
        await ReplaceAsync(stage, stage.Deployment.Ready[0], by: to, owner: to);
    }

    /// <summary>It stops a replica first, so that the one that stays is the owner.</summary>
    private static async Task ReplaceAsync(UpgradeStage stage, Pod pod, PublishedImage by, PublishedImage owner)
    {
        await stage.Load.RushesDuringAsync(async () =>
        {
            await stage.Deployment.StopAsync(pod);
            await stage.OwnsAsync(stage.Deployment.Ready[0], owner);
        });
        await stage.Deployment.AddAsync(by);
        await stage.Load.ContinuesAsync();
        await stage.OwnsAsync(stage.Deployment.Ready[0], owner);
    }

    /// <summary>The build that the old release began is complete. Its successor is deployed under load, over history of both
    /// levels.</summary>
    private static async Task NextBuildFollowsTheOrderAsync(UpgradeStage stage)
    {
        await stage.Load.StopAndVerifyAsync();
        await stage.ChainEqualsReadAsync("count");
        stage.Load.Start();
        await ReplaceOldestAsync(stage, by: stage.New, "Chain=2");
        await ReplaceOldestAsync(stage, by: stage.New, "Chain=2");
        await stage.Load.StopAndVerifyAsync();
        await stage.ChainEqualsReadAsync("hash");
    }

    private static async Task ReplaceOldestAsync(UpgradeStage stage, PublishedImage by, params string[] settings)
    {
        await stage.Load.RushesDuringAsync(() => stage.Deployment.StopAsync(stage.Deployment.Ready[0]));
        await stage.Deployment.AddAsync(by, settings);
        await stage.Load.ContinuesAsync();
    }

    private static async Task RunAloneAsync(UpgradeStage stage, PublishedImage image)
    {
        var pod = await stage.Deployment.AddAsync(image);
        await stage.OwnsAsync(pod, image);
        await stage.Load.RunBrieflyAsync();
        await stage.Deployment.StopAsync(pod);
    }
}
