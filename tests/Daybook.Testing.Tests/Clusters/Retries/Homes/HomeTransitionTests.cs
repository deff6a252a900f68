namespace Daybook.Testing.Tests.Clusters;

/// <summary>Ids that were recorded without a claim keep their one effect, and the survey ends once they are past the retention.</summary>
[Slow]
public sealed class HomeTransitionTests
{
    private const int Home = 2;

    /// <summary>Includes the time that it takes the nodes to notice that all claim.</summary>
    private static readonly TimeSpan s_wholePeriod = HomeCluster.FullAge + TimeSpan.FromMinutes(3);

    public static TheoryData<HomeOmission> Rules =>
        [HomeOmission.Agreement, HomeOmission.Waiting, HomeOmission.OlderReactions, HomeOmission.Ending, HomeOmission.Doubt];

    [Theory, MemberData(nameof(Rules))]
    public void J5_id_has_one_effect_only_with_the_rule(HomeOmission rule)
    {
        Run(rule, HomeOmission.None);

        Assert.Contains("has 2 effects", Record.Exception(() => Run(rule, rule))?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void J5_rolling_deploys_turn_claims_on_and_off() => new HomeCluster { IsClaiming = _ => false }.Run(0, async home =>
    {
        await home.PlaceAsync();
        await DeployAsync(home, isClaiming: true);
        await ExpectSurveyForOnePeriodAsync(home);
        await DeployAsync(home, isClaiming: false);
        Assert.True(await home.SurveysAsync());
    });

    [Fact]
    public void Process_without_claims_only_surveys() => new HomeCluster { IsClaiming = _ => false }.Run(0, async home =>
    {
        await home.PlaceAsync();

        Assert.True(await home.SurveysAsync());

        Assert.Equal(0, home.Claims);
        Assert.Null(await home.Nodes[0].Node!.Stores!.ReadClaimPeriodAsync(default));
    });

    [Fact]
    public void J5_sole_owner_claims_nothing_and_ends_the_period() => new HomeCluster().Run(0, async home =>
    {
        await home.PlaceAsync();
        var ids = await SendEverywhereAsync(home);
        var claims = home.Claims;

        home.Cluster.SwitchOwnership();
        ids.AddRange(await SendEverywhereAsync(home));
        await RetryEverywhereAsync(home, ids);
        Assert.Equal(claims, home.Claims);
        ids.AddRange(await SendEverywhereAsync(home));
        home.Cluster.SwitchOwnership();
        await home.PlaceAsync();

        await RetryEverywhereAsync(home, ids);
        await ExpectSurveyForOnePeriodAsync(home);
    });

    [Fact]
    public void J5_stale_read_does_not_hide_the_end_of_the_period() => new HomeCluster().Run(0, async home =>
    {
        await home.PlaceAsync();
        await home.RestartAsync(0, isClaiming: false);
        home.HasStaleReads = true;
        var id = home.NewId(Home);

        await home.SendAsync(id, partition: 0);
        await home.SendAsync(id, partition: 1);
    });

    [Fact]
    public void Period_keeps_its_age_when_all_nodes_restart() => new HomeCluster { IsClaiming = _ => false }.Run(0, async home =>
    {
        await home.PlaceAsync();
        await RestartAllAsync(home, isClaiming: true);
        await home.DelayAsync(s_wholePeriod);

        await RestartAllAsync(home, isClaiming: true);

        var now = home.Cluster.Time.GetUtcNow();
        Assert.False(await home.SurveysAsync());
        Assert.True(await home.SurveysAsync(cause: now));
        Assert.False(await home.SurveysAsync(cause: now.AddDays(2)));
    });

    private static void Run(HomeOmission rule, HomeOmission omission)
    {
        var beginsClaiming = rule is HomeOmission.Ending or HomeOmission.Doubt;
        new HomeCluster { Omission = omission, IsClaiming = _ => beginsClaiming }.Run(0, async home =>
        {
            await home.PlaceAsync();
            var id = home.NewId(Home);
            DateTimeOffset? cause = rule == HomeOmission.OlderReactions ? home.Cluster.Time.GetUtcNow() : null;
            if (beginsClaiming)
                await home.RestartAsync(0, isClaiming: false);
            if (rule == HomeOmission.Agreement)
            {
                await home.RestartAsync(1, isClaiming: true);
                await home.DelayAsync(s_wholePeriod);
            }

            await home.SendAsync(id, partition: 0, cause);
            if (rule is HomeOmission.Waiting or HomeOmission.OlderReactions)
            {
                await RestartAllAsync(home, isClaiming: true);
                await home.DelayAsync(cause is null ? TimeSpan.FromMinutes(3) : s_wholePeriod);
            }
            await home.SendAsync(id, partition: 1, cause);
        });
    }

    private static async Task RestartAllAsync(HomeCluster home, bool isClaiming)
    {
        for (var node = 0; node < home.Nodes.Count; node++)
            await home.RestartAsync(node, isClaiming);
    }

    /// <summary>Each node records new ids at each step, and gets retries of all earlier ones.</summary>
    private static async Task DeployAsync(HomeCluster home, bool isClaiming)
    {
        var ids = await SendEverywhereAsync(home);
        for (var node = 0; node < home.Nodes.Count; node++)
        {
            await home.RestartAsync(node, isClaiming);
            ids.AddRange(await SendEverywhereAsync(home));
            await RetryEverywhereAsync(home, ids);
        }
    }

    private static async Task<List<CommandId>> SendEverywhereAsync(HomeCluster home)
    {
        var ids = new List<CommandId>();
        for (var partition = 0; partition < home.Nodes.Count; partition++)
        {
            ids.Add(home.NewId(home: partition + 1));
            await home.SendAsync(ids[^1], partition);
        }
        return ids;
    }

    private static Task<Outcome[]> RetryEverywhereAsync(HomeCluster home, List<CommandId> ids) =>
        Task.WhenAll(ids.SelectMany(_ => Enumerable.Range(0, home.Nodes.Count), (id, partition) => home.SendAsync(id, partition)));

    private static async Task ExpectSurveyForOnePeriodAsync(HomeCluster home)
    {
        await home.DelayAsync(HomeCluster.Retention);
        Assert.True(await home.SurveysAsync());
        await home.DelayAsync(s_wholePeriod - HomeCluster.Retention);
        Assert.False(await home.SurveysAsync());
    }
}
