using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Attempts with one id race for different aggregates, while nodes fail, messages are lost and partitions move.</summary>
[Slow]
public sealed class HomeRaceTests
{
    private static readonly int s_seeds =
        int.TryParse(Environment.GetEnvironmentVariable("DAYBOOK_SEEDS"), out var seeds) ? seeds : Tier.Size(3, soak: 200);

    [Theory, InlineData(false), InlineData(true)]
    public void J5_each_id_has_one_effect_and_one_outcome(bool fencedOwnersAnswer) => Assert.All(
        Enumerable.Range(0, s_seeds), seed => NewCluster(fencedOwnersAnswer, HomeOmission.None).Run(seed, RaceAsync));

    [Fact]
    public void J5_the_same_holds_while_restarts_turn_claims_on_and_off() => Assert.All(Enumerable.Range(0, s_seeds), seed =>
        NewCluster(fencedOwnersAnswer: false, HomeOmission.None).Run(seed, async home =>
        {
            await home.SendAsync(home.NewId(home: 0), partition: 0);
            home.IsClaiming = _ => home.Cluster.Random.Next(2) == 0;
            await RaceAsync(home);
        }));

    [Fact]
    public void J5_check_finds_attempts_that_keep_their_clearance()
    {
        var failures = Enumerable.Range(0, 20)
            .Select(seed => Record.Exception(() => NewCluster(fencedOwnersAnswer: false, HomeOmission.Revocation).Run(seed, RaceAsync)));

        Assert.Contains("outcomes", failures.OfType<Exception>().First().Message, StringComparison.Ordinal);
    }

    private static HomeCluster NewCluster(bool fencedOwnersAnswer, HomeOmission omission) => new()
    {
        Omission = omission,
        RequestTimeout = new DaybookOptions().RequestTimeout,
        Settings = new() { Bug = fencedOwnersAnswer ? ClusterBug.TrustedDeadLease : ClusterBug.None },
    };

    private static Task RaceAsync(HomeCluster home) => home.Cluster.RunClientsAsync(3, async client =>
    {
        var random = home.Cluster.Random;
        for (var round = 0; round < 20; round++)
        {
            var id = home.Cluster.NewId();
            var attempts = Task.WhenAll(Enumerable.Range(0, 3).Select(_ => AttemptAsync(home, id)));
            var node = home.Nodes[random.Next(home.Nodes.Count)];
            if (random.Next(4) == 0)
                _ = node.GiveAwayAsync(new(random.Next(HomeCluster.Partitions)), TimeSpan.FromMilliseconds(200));
            var positions = (await attempts).Select(outcome => Assert.IsType<Outcome.Accepted>(outcome).Position).Distinct().Count();
            Assert.True(positions == 1, $"The id {id} has {positions} outcomes.");
        }
    });

    private static async Task<Outcome> AttemptAsync(HomeCluster home, CommandId id)
    {
        var random = home.Cluster.Random;
        await home.DelayAsync(TimeSpan.FromMilliseconds(random.Next(random.Next(3) == 0 ? 2_000 : 2)));
        return await home.SendAsync(id, random.Next(HomeCluster.Partitions));
    }
}
