using Daybook.Core.Partition;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>For each rule of an id's home, the race that needs it.</summary>
[Slow]
public sealed class HomeRuleTests
{
    private const int Home = 2;

    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);

    public static TheoryData<HomeOmission> Rules =>
    [
        HomeOmission.Durability, HomeOmission.LaterClaimants, HomeOmission.EarlierClaimants, HomeOmission.Revocation, HomeOmission.Epoch,
        HomeOmission.Renewal, HomeOmission.Lifetime, HomeOmission.Margin,
    ];

    [Theory, MemberData(nameof(Rules))]
    public void J5_id_has_one_effect_only_with_the_rule(HomeOmission rule)
    {
        var seeds = Enumerable.Range(0, rule == HomeOmission.Durability ? 6 : 1).ToList();

        seeds.ForEach(seed => Run(seed, rule, HomeOmission.None));

        var failure = seeds.Select(seed => Record.Exception(() => Run(seed, rule, rule))).FirstOrDefault(error => error is not null);
        Assert.Matches("has [2-4] effects", failure?.Message);
    }

    [Fact]
    public void First_attempt_asks_only_its_home_and_a_retry_also_the_partition_with_the_outcome() => new HomeCluster().Run(0, async home =>
    {
        await home.PlaceAsync();
        var id = home.NewId(Home);

        var first = Assert.IsType<Outcome.Accepted>(await home.SendAsync(id, partition: 0));
        await home.SendAsync(id, partition: 0);
        Assert.Empty(home.AskedClaimants);
        foreach (var partition in Enumerable.Range(1, 3))
            Assert.Equal(first.Position, Assert.IsType<Outcome.Accepted>(await home.SendAsync(id, partition)).Position);

        Assert.Equal([0, 0, 0], home.AskedClaimants);
        Assert.False(await home.SurveysAsync());
    });

    [Fact]
    public void Command_that_is_not_checked_claims_nothing() => new HomeCluster { Scope = CommandIdScope.Automatic }.Run(0, async home =>
    {
        await home.PlaceAsync();

        await home.FillWindowAsync(partition: 0);

        Assert.Equal(1, home.Claims);
    });

    [Fact]
    public void J5_latest_claim_counts_outside_the_window_and_after_a_crash_of_the_home() => new HomeCluster().Run(0, async home =>
    {
        await home.PlaceAsync();
        var id = home.NewId(Home);
        var release = await home.HoldAsync(id, partition: 0);
        await home.SendAsync(id, partition: 1);
        await home.FillWindowAsync(Home);
        home.Nodes[Home].Crash();
        home.Nodes[Home].Heal();
        await home.PlaceAsync();
        home.AskedClaimants.Clear();

        await home.SendAsync(id, partition: 3);

        Assert.Equal([0, 1], home.AskedClaimants);
        await release();
    });

    [Fact]
    public void Probe_finds_the_outcome_in_another_partition_and_leaves_no_claim() => new HomeCluster().Run(0, async home =>
    {
        await home.PlaceAsync();
        var id = home.NewId(Home);
        var book = home.Nodes[1].Book!;
        var buyer = Enumerable.Range(0, 100).Select(key => StreamId.For("buyer", $"{key}"))
            .First(each => book.Node.PartitionOf(each).Value == 1);
        Assert.Null(await ProbeAsync());

        var first = Assert.IsType<Outcome.Accepted>(await home.SendAsync(id, partition: 0));

        Assert.Empty(home.AskedClaimants);
        Assert.Equal(first.Position, Assert.IsType<Outcome.Accepted>(await ProbeAsync()).Position);

        async Task<Outcome?> ProbeAsync()
        {
            var options = new CommandOptions { IsRebuilt = true, Receipt = new(1, null) };
            return RetryProbe.OutcomeIn(await book.Client.Partitions.SendAsync(new RetryProbe(buyer, id, options, 0, "", false)));
        }
    });

    private static void Run(int seed, HomeOmission rule, HomeOmission omission)
    {
        var quiet = new HomeCluster().Settings;
        var settings = rule == HomeOmission.Epoch ? quiet with { Bug = ClusterBug.TrustedDeadLease } : quiet;
        new HomeCluster { Omission = omission, Settings = settings }.Run(seed, async home =>
        {
            await home.PlaceAsync();
            var id = home.NewId(Home);
            await (rule switch
            {
                HomeOmission.Durability => HomeCrashesAsync(home, id),
                HomeOmission.Epoch => FencedOwnerAnswersAsync(home, id),
                HomeOmission.Renewal => LaterAttemptIsRecordedAsync(home, id),
                HomeOmission.Lifetime => AttemptIsDelayedAsync(home, id, HomeCluster.FullAge + s_minute, s_minute),
                HomeOmission.Margin => AttemptIsDelayedAsync(home, id, IdClearance.Lifetime - s_minute, HomeCluster.Retention - s_minute),
                _ => AttemptIsOvertakenAsync(home, id),
            });
        });
    }

    private static async Task HomeCrashesAsync(HomeCluster home, CommandId id)
    {
        var release = await home.HoldAsync(id, partition: 0, claimed: home.Nodes[Home].Crash);
        await release();
        home.Nodes[Home].Heal();
        await home.SendAsync(id, partition: 1);
    }

    /// <summary>The outcome is with neither the first claimant nor the last.</summary>
    private static async Task AttemptIsOvertakenAsync(HomeCluster home, CommandId id)
    {
        var release = await home.HoldAsync(id, partition: 0);
        await home.SendAsync(id, partition: 1);
        await home.SendAsync(id, partition: 3);
        await home.SendAsync(id, partition: 4);
        await release();
    }

    /// <summary>Node 0 trusts its lease of partition 0, which has moved. It still owns partition 3, and asks itself.</summary>
    private static async Task FencedOwnerAnswersAsync(HomeCluster home, CommandId id)
    {
        var moved = new PartitionId(0);
        var fenced = home.Nodes[0];
        var successor = home.Nodes[1];
        fenced.Cut(TimeSpan.FromSeconds(5));
        successor.Node!.Start(moved);
        await home.UntilAsync(() => successor.Owns(moved));
        await home.Start(id, partition: 0, successor);
        Assert.True(fenced.Owns(moved));

        var retry = home.Start(id, partition: 3);
        await home.DelayAsync(TimeSpan.FromSeconds(1));
        await fenced.Node!.StopAsync(moved);
        await retry;
    }

    /// <summary>The retry comes when the first claim has expired, but within the retention of the outcome.</summary>
    private static async Task LaterAttemptIsRecordedAsync(HomeCluster home, CommandId id)
    {
        var release = await home.HoldAsync(id, partition: 0);
        await home.DelayAsync(HomeCluster.Retention);
        await home.SendAsync(id, partition: 0);
        await release();
        await RetryAfterAsync(home, id, IdClearance.Lifetime + s_minute);
    }

    private static async Task AttemptIsDelayedAsync(HomeCluster home, CommandId id, TimeSpan delay, TimeSpan untilRetry)
    {
        var release = await home.HoldAsync(id, partition: 0);
        await home.DelayAsync(delay);
        await release();
        await RetryAfterAsync(home, id, untilRetry);
    }

    private static async Task RetryAfterAsync(HomeCluster home, CommandId id, TimeSpan delay)
    {
        await home.DelayAsync(delay);
        await home.FillWindowAsync(Home);
        await home.SendAsync(id, partition: 1);
    }
}
