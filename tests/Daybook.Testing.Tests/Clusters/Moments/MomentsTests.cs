using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Reads of several aggregates in a failing cluster. Set DAYBOOK_SEEDS to look further.</summary>
public sealed class MomentsTests
{
    private static readonly int s_seeds =
        int.TryParse(Environment.GetEnvironmentVariable("DAYBOOK_SEEDS"), out var seeds) ? seeds : Tier.Size(2, soak: 200);

    private static readonly ClusterSettings s_settings = new() { FaultEvery = Timeout.InfiniteTimeSpan, Limit = HotAccounts.Limit };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void T9_T13_T16_every_read_has_the_whole_total_and_every_transaction_one_time(bool isSpread) => SimulatedCluster.Explore(
        s_seeds, Moments.Register, cluster => new Moments(cluster).RunAsync(), s_settings with { IsSpread = isSpread });

    [Fact]
    public void T13_check_finds_tills_that_are_read_one_by_one() =>
        Assert.Contains(Failures(Moments.Register, readsApart: true), failure => failure.Contains("moments: the total was"));

    [Theory, Soak]
    [InlineData(nameof(ClusterBug.StaleGrant))]
    [InlineData(nameof(ClusterBug.EarlyCommit))]
    public void T13_check_finds_a_seeded_bug(string name) => Assert.Contains(
        Failures(book => { Moments.Register(book); Sabotage.Install(Enum.Parse<ClusterBug>(name), book); }, readsApart: false),
        failure => failure.Contains("moments: "));

    private static IEnumerable<string> Failures(Action<DaybookBuilder> register, bool readsApart)
    {
        var book = new DaybookBuilder();
        register(book);
        return Enumerable.Range(0, 200)
            .Select(seed => Record.Exception(() => SimulatedCluster.Run(seed, book, cluster => new Moments(cluster, readsApart).RunAsync(),
                s_settings)))
            .OfType<SimulationException>().Select(failure => failure.Message);
    }
}
